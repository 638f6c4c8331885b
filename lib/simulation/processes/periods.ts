/** Measures the quantities of a run in consecutive periods, from its start. */
import type { Quantities, QuantityValues, Totals } from "./quantities.ts";

export class Periods {
  private readonly quantities: Quantities;
  private readonly borders: Totals[] = [new Map()];

  constructor(quantities: Quantities) {
    this.quantities = quantities;
    quantities.isMeasuring = true;
  }

  /** Ends a period, and begins the next. */
  next(time: number): void {
    this.borders.push(this.quantities.totals(time));
    this.quantities.restartPeaks(time);
  }

  /** Returns the values in each period that has ended. */
  values(seconds: number): QuantityValues[] {
    return this.borders
      .slice(1)
      .map((after, i) => this.quantities.between(this.borders[i], after, seconds, true));
  }
}
