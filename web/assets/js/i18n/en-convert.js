// @ts-check
// English texts for the Convert view and dialog.
export default {
};
