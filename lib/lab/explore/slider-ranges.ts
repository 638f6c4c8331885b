/** Narrows each slider to the values that the other settings allow. */
import { REJECTIONS, succeeds } from "../../core/errors.ts";
import { endsOf, type Knob, numberOf, positionOf, textAt } from "./knobs.ts";
import { modeledSystem } from "./systems.ts";
import { type ExploreState, variantsOf } from "./table.ts";

/** The first and the last position of a slider. */
export type SliderRange = readonly [first: number, last: number];

/** The most positions that are tried on the way from an end of a slider to its value. */
const PROBES = 20;

/**
 * Returns the valid position that is nearest to an end. Valid positions need not be adjacent, as when 0 selects a default.
 *
 * @param known a valid position
 */
export function outermost(end: number, known: number, isValid: (position: number) => boolean): number {
  const step = Math.sign(known - end) * Math.ceil(Math.abs(known - end) / PROBES);
  let invalid = end;
  let valid = end;
  while (valid !== known && !isValid(valid)) {
    invalid = valid;
    valid = Math.abs(known - valid) > Math.abs(step) ? valid + step : known;
  }
  while (Math.abs(valid - invalid) > 1) {
    const middle = Math.round((valid + invalid) / 2);
    if (isValid(middle)) valid = middle;
    else invalid = middle;
  }
  return valid;
}

/** Returns a slider's range. One that could not move keeps its whole range, so that a move shows the reason. */
export function rangeOf(state: ExploreState, knob: Knob): SliderRange {
  const isValid = (position: number): boolean =>
    succeeds(REJECTIONS, () => {
      const moved = { ...state, values: { ...state.values, [knob.name]: textAt(knob, position) } };
      for (const { state: line } of variantsOf(moved)) modeledSystem(line.system, line.values);
    });
  const ends = endsOf(knob);
  const position = positionOf(knob, numberOf(state.system, knob, state.values[knob.name]));
  const known = Math.max(ends[0], Math.min(ends[1], position));
  const [first, last] = ends.map((end) => outermost(end, known, isValid));
  return first < last ? [first, last] : ends;
}
