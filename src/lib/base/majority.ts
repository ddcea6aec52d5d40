/** Returns the size of a quorum: 2 of 3 voters, 3 of 4 or of 5. */
export const majority = (voters: number): number => Math.floor(voters / 2) + 1;
