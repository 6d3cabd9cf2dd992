// @ts-check
// Spanish texts for dropped files and batches.
export default {
};
