export { withClientFaults } from "./api.ts";
export { noteRefusedUser } from "./responses.ts";
