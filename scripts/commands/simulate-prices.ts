/** Reads what machines and traffic cost. */
import type { SystemSpec } from "../../lib/core/system.ts";
import { withPrices } from "../../lib/study/prices.ts";
import { billingSentence } from "../../lib/study/run-cost.ts";
import type { SettingReader } from "./setting-reader.ts";
import { readSettings } from "./settings.ts";
import type { ShownMeasure } from "./simulate-run.ts";

const isNumber = (text: string): boolean => /^\s*[\d.]+\s*$/.test(text);

/** The system with its prices, where the settings state some. */
export function readPrices(reader: SettingReader, system: SystemSpec): SystemSpec {
  const machine = reader.text("price");
  if (machine === undefined) {
    reader.refuse(["traffic"], "without price");
    return system;
  }
  const traffic = reader.text("traffic");
  return withPrices(system, {
    machine: isNumber(machine) ? Number(machine) : machine,
    ...(traffic === undefined
      ? {}
      : { traffic: isNumber(traffic) ? Number(traffic) : regionsOf(reader.where, traffic) }),
  });
}

/** The sentence that says what was billed, or null for a system without prices. */
export function billingOf(system: SystemSpec, measures: readonly ShownMeasure[]): string | null {
  return billingSentence(system, measures.find(({ name }) => name === "serversInUse")?.estimate.mean);
}

/** `Frankfurt=aws/eu-central-1,Tokyo=aws/ap-northeast-1`. */
const regionsOf = (where: string, text: string): Readonly<Record<string, string>> =>
  readSettings(
    where,
    "traffic",
    text.split(",").map((part) => part.trim()),
  );
