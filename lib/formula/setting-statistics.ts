/** The statistics of a setting's distribution that equations can read. `service.scv` becomes the input `service_scv`. */
import type { Distribution } from "../core/distributions.ts";

interface Statistic {
  readonly meaning: string;
  /** Whether it is a plain number. Otherwise, it has the setting's unit. */
  readonly isPlain?: true;
  of(law: Distribution): number;
}

const percentile = (p: number): Statistic => ({ meaning: `p${p}`, of: (law) => law.quantile(p / 100) });

export const STATISTICS: Readonly<Record<string, Statistic>> = {
  mean: { meaning: "mean", of: ({ mean }) => mean },
  scv: { meaning: "squared coefficient of variation", isPlain: true, of: ({ scv }) => scv },
  sd: { meaning: "standard deviation", of: ({ variance }) => Math.sqrt(variance) },
  ...Object.fromEntries([50, 90, 95, 99].map((p) => [`p${p}`, percentile(p)])),
};

/** Splits the name of such an input. */
export function statisticIn(name: string): readonly [setting: string, statistic: Statistic] | undefined {
  const [, setting, key = ""] = /^(.+)_(\w+)$/.exec(name) ?? [];
  return Object.hasOwn(STATISTICS, key) ? [setting, STATISTICS[key]] : undefined;
}
