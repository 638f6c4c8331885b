/** The default experiment of a failure detector: no clients, and one crash. */
import { type NumberParameter, readNumber } from "../../core/settings/numbers.ts";
import { formatTyped } from "../../core/units.ts";
import type { UsualSettings } from "../../simulation/shared-settings.ts";

/** Periods before the crash, in which the detectors leave their initial state. */
const PERIODS = 10;

/**
 * Returns a detector's defaults.
 *
 * @param name the setting for the time between its messages, which `period` declares
 */
export const detectorDefaults =
  (protocol: string, name: string, period: NumberParameter & { readonly default: number }) =>
  (given: Readonly<Record<string, unknown>>): UsualSettings => {
    const stated = given[name] ?? period.default;
    const seconds = readNumber(protocol, name, stated, period, typeof stated === "string");
    const crashAt = formatTyped(PERIODS * seconds, "time");
    return { clients: "none", horizon: "10 min", crashAt };
  };
