export { createJoinCommand, createNodeToken, createToken, deleteToken, deleteTokens, type JoinCommand, listTokens } from "./tokens.ts";
