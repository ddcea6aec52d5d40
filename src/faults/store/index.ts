export { withClientFaults } from "./api.js";
export { noteRefusedUser } from "./responses.js";
