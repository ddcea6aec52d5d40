export { deleteToken, type Invitation, invite } from "./tokens.js";
