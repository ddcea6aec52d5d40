export { createInvitation, createNodeToken, createToken, deleteToken, type Invitation, listTokens, removeTokens } from "./tokens.js";
