// @ts-check
// English texts for dropped files and batches.
export default {
};
