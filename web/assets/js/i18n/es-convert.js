// @ts-check
// Spanish texts for the Convert view and dialog.
export default {
};
