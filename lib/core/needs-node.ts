/**
 * Returns a function that stands in for one that a browser lacks.
 *
 * Its error is no rejection of the user's input, so that no study catches it and continues with another model.
 */
export const needsNode = (what: string) => (): never => {
  throw new Error(`${what}: not available in a browser; run it in Node`);
};
