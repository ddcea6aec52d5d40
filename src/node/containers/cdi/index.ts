export { CDI_FOLDERS, editsFor } from "./descriptions.ts";
export { withEdits } from "./edits.ts";
