export { createJoinCommand, createNodeToken, createToken, deleteToken, type JoinCommand, listTokens, removeTokens } from "./tokens.js";
