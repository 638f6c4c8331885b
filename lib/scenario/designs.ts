/** Reads designs. A design is a named system with its own settings, such as `Leases: raft reads=lease`. */

import { show, UsageError } from "../core/errors.ts";
import { HOW_TO_LIFT, LIMITS } from "../core/limits.ts";
import { readSettings } from "../core/settings/setting-texts.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { SYSTEM } from "./systems.ts";

/** The settings of each design, by its name. The key `system` names its protocol or product. */
export type Designs = Readonly<Record<string, PointShape>>;

/** The parts of a design's text. */
export interface DesignText {
  readonly label: string | undefined;
  readonly system: string | undefined;
  /** The settings, each as `key=value`. */
  readonly settings: readonly string[];
}

/** A label ends at a colon and a space. It may contain `=` only in parentheses, as in `Raft (n=5)`. */
const LABEL = /^((?:[^:=(]|\([^)]*\))+):\s+/;
/** A value may contain spaces, as in `rtt=10 ms`, `machine=node 1: fsync=1 ms`, or `lognormal(p50=1 ms, p99=6 ms)`. */
const BEFORE_SETTING = /(?<![:,\s])\s+(?=[\w.-]+=)(?![^(]*\))/;

/** Splits `[LABEL: ][SYSTEM] [key=value…]` into its parts. */
export function splitDesign(text: string): DesignText {
  const [prefix = "", label] = LABEL.exec(text.trim()) ?? [];
  const settings = text
    .trim()
    .slice(prefix.length)
    .split(BEFORE_SETTING)
    .filter((word) => word !== "");
  const system = settings[0]?.includes("=") === false ? settings.shift() : undefined;
  return { label: label?.trim(), system, settings };
}

/** Joins the parts of a design. It is the inverse of `splitDesign`. */
export function joinDesign({ label, system, settings }: DesignText): string {
  const text = [system ?? [], settings].flat().join(" ");
  return label === undefined || label === text ? text : `${label}: ${text}`;
}

/**
 * Reads designs from their texts. A design without a label is named by its whole text.
 *
 * @param resolve returns the name of a system that may be given as a file
 * @throws UsageError if two designs have the same name
 */
export async function readDesigns(
  where: string,
  texts: readonly string[],
  resolve: (system: string) => Promise<string>,
): Promise<Designs> {
  const designs = new Map<string, PointShape>();
  for (const text of texts) {
    const { label = text, system, settings } = splitDesign(text);
    if (designs.has(label)) throw new UsageError(`${where}: designs must differ, got ${show(label)} twice`);
    const own = readSettings(where, "--design", settings);
    designs.set(label, system === undefined ? own : { [SYSTEM]: await resolve(system), ...own });
  }
  return Object.fromEntries(designs);
}

/**
 * Returns the system of each design.
 *
 * @throws UsageError if a design names none
 */
export function systemsOf(where: string, designs: Designs): string[] {
  const { length } = Object.keys(designs);
  if (length > LIMITS.designs)
    throw new UsageError(
      `${where}: there must be <= ${LIMITS.designs} designs, got ${length}; sweep their settings instead${HOW_TO_LIFT}`,
    );
  return Object.entries(designs).map(([name, { [SYSTEM]: system }]) => {
    if (typeof system === "string") return system;
    throw new UsageError(`${where}: the design ${show(name)} must name its system, as in "raft reads=lease"`);
  });
}
