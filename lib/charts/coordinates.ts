/**
 * Finds the axes on which a user's layout gives coordinates. Those are bare numbers, so their meaning depends on the
 * scale and the unit of the axis, and a chart must not choose these freely.
 */
import { type Fields, isFields } from "../core/collections/records.ts";
import type { FigureText } from "./figure-text.ts";
import { isAxisKey } from "./layout-changes.ts";

/** An axis on which a layout gives coordinates. */
export interface AxisUse {
  readonly letter: string;
  /** The number of its panel, from 1. */
  readonly panel: number;
  /** Whether the coordinates depend on a scale that the layout does not state. */
  readonly needsScale: boolean;
}

/** The key of an input's function that returns the parts of the input to replace, if any, so that coordinates keep their meaning. */
export const FOR_COORDINATES: unique symbol = Symbol.for("protolab.forCoordinates");

/** The key of the uses of a chart's axes. `panels` passes them on to its charts. */
export const AXIS_USES: unique symbol = Symbol.for("protolab.axisUses");

export interface Coordinated extends FigureText {
  readonly [FOR_COORDINATES]?: (uses: readonly AxisUse[]) => object | undefined;
  readonly [AXIS_USES]?: readonly AxisUse[];
}

/** Returns a list of annotations or shapes, without the labels of lines that were copied from the chart itself. */
const ownItems = (list: unknown): Fields[] =>
  Array.isArray(list) ? list.filter((item) => isFields(item) && item["name"] !== "label") : [];

function usesIn(layout: Fields): AxisUse[] {
  const has = (key: string, names: readonly string[]): boolean => {
    const axis = layout[key];
    return isFields(axis) && names.some((name) => axis[name] !== undefined);
  };
  const ofItems = [...ownItems(layout["annotations"]), ...ownItems(layout["shapes"])].flatMap((item) =>
    ["x", "y"]
      .filter((letter) => letter in item || `${letter}0` in item)
      .map((letter) => String(item[`${letter}ref`] ?? letter).replace(/^[xy]/, "$&axis")),
  );
  const scaled = [
    ...ofItems,
    ...Object.keys(layout).filter((key) => has(key, ["range"]) || hasStep(layout[key])),
  ];
  const ticked = Object.keys(layout).filter((key) => has(key, ["tickvals", "tickformat", "title"]));
  return [...new Set([...scaled, ...ticked])].filter(isAxisKey).map((key) => ({
    letter: key[0],
    panel: Number(key.slice("xaxis".length) || 1),
    needsScale: scaled.includes(key) && !has(key, ["type"]),
  }));
}

const hasStep = (axis: unknown): boolean => isFields(axis) && typeof axis["dtick"] === "number";

/** Returns a chart's input with the axes for which the coordinates of its layout are meant. */
export function forCoordinates<Input extends Coordinated>(input: Input): Input {
  const layout = isFields(input.layout) ? input.layout : {};
  const uses = [...(input[AXIS_USES] ?? []), ...usesIn(layout)];
  if (uses.length === 0) return input;
  const changes = input[FOR_COORDINATES]?.(uses);
  const annotations = ownItems(layout["annotations"]);
  // Copied labels have their positions on the replaced axis.
  const relabeled = changes && annotations.length > 0 && { layout: { ...layout, annotations } };
  return { ...input, ...changes, ...relabeled, [AXIS_USES]: uses };
}
