/** Divides the bytes of a message that are not payload into whole headers and other fields. */

import { factorOf, summandsOf, sumOfCounts } from "../algebra/count-sums.ts";
import { isNumber, number, product, type Term } from "../algebra/terms.ts";
import type { FixedSizes } from "../trace/costs.ts";

/** Returns the headers and the fields in a number of bytes. */
export function headersAndFields(bytes: Term, { header, field }: FixedSizes): Record<keyof FixedSizes, Term> {
  const summands = summandsOf(bytes);
  const sizeOf = (one: Term): number => Number(factorOf(one).toPrecision(10));
  // A list of one field for every other node leaves a constant just below a header.
  const hasList = summands.some((one) => !isNumber(one) && sizeOf(one) % header !== 0);
  const parts = summands.map((one) => {
    const near = (hasList && isNumber(one) ? Math.round : Math.trunc)(sizeOf(one) / header);
    // Each header also stands for a packet, so one large field must not count as several of them.
    const whole = sizeOf(one) % header === 0 ? near : Math.min(1, near);
    const bare = product([one], [number(factorOf(one) || 1)]);
    return {
      header: product([number(whole), bare]),
      field: product([number((sizeOf(one) - whole * header) / field), bare]),
    };
  });
  return {
    header: sumOfCounts(parts.map((one) => one.header)),
    field: sumOfCounts(parts.map((one) => one.field)),
  };
}
