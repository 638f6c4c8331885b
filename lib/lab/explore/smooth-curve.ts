/** Monotone cubic interpolation, which is smooth and does not overshoot the data. */

/**
 * Returns a piecewise cubic function through the points. The slope at each point is the weighted harmonic
 * mean of the adjacent secant slopes.
 *
 * Source: Fritsch and Butland, "A method for constructing local monotone piecewise cubic interpolants", SIAM
 * J. Sci. Stat. Comput. 5 (1984).
 *
 * @param xs at least two values, in ascending order
 */
export function smoothCurve(xs: readonly number[], ys: readonly number[]): (x: number) => number {
  const last = xs.length - 1;
  const widths = xs.slice(1).map((x, i) => x - xs[i]);
  const secants = widths.map((width, i) => (ys[i + 1] - ys[i]) / width);
  const slopes = xs.map((_, i) => {
    if (i === 0 || i === last) return secants[i === 0 ? 0 : last - 1];
    const before = secants[i - 1];
    const after = secants[i];
    if (before * after <= 0) return 0;
    const near = 2 * widths[i] + widths[i - 1];
    const far = widths[i] + 2 * widths[i - 1];
    return (near + far) / (near / before + far / after);
  });
  return (x) => {
    let i = 0;
    while (i < last - 1 && xs[i + 1] < x) i++;
    const done = (x - xs[i]) / widths[i];
    const left = 1 - done;
    const from = ys[i] * (1 + 2 * done) + widths[i] * slopes[i] * done;
    const to = ys[i + 1] * (1 + 2 * left) - widths[i] * slopes[i + 1] * left;
    return from * left ** 2 + to * done ** 2;
  };
}
