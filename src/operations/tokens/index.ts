export { createNodeToken, createToken, deleteToken, type Invitation, invite, listTokens, removeTokens } from "./tokens.js";
