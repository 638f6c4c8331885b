/** Defines the settings at which a real product rejects requests. The simulation only warns of them. */
import { distributionFrom } from "../core/distributions.ts";
import { DomainError } from "../core/errors.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { WorkloadSpec } from "../core/spec/system.ts";
import type { Product, ProductSetting } from "./product.ts";

type Limit = Pick<ProductSetting, "source" | "aliases"> & {
  readonly default: string;
  /** The simulation setting that takes the same limit, in bytes. */
  readonly sets?: string;
};

/** Fraction of oversized payloads below which there is no warning. Many distributions have no maximum. */
const RARE = 1e-4;

/** Parses a number with an optional suffix. `kb` and `kib` mean 1,024, and a bare `k` means `kilo`. */
function amountOf(name: string, text: string, kilo: number): number {
  const [, number, prefix = "", rest] = /^(0x[\da-f]+|-?\d+(?:\.\d+)?) ?([kmgt])?(i?b?)$/i.exec(text) ?? [];
  if (number === undefined)
    throw new DomainError(`${name} must be a number, optionally followed by k, m, or g, got ${text}`);
  return (
    Number(number) * (rest === "" ? kilo : 1024) ** (prefix ? "kmgt".indexOf(prefix.toLowerCase()) + 1 : 0)
  );
}

/** Defines a limit. `excess` describes the part of a workload that exceeds it. A limit of 0 is off. */
function limit(
  name: string,
  { sets, ...setting }: Limit & Pick<ProductSetting, "meaning">,
  kilo: number,
  excess: (most: number, workload: WorkloadSpec) => string | undefined,
): Product["settings"] {
  const as = (value: string) => {
    const most = amountOf(name, value, kilo);
    return sets === undefined ? {} : { [sets]: `${most > 0 ? most : Number.MAX_SAFE_INTEGER} B` };
  };
  const warning: ProductSetting["warning"] = (value, { workload }) => {
    const most = amountOf(name, value, kilo);
    const text = most > 0 && hasClients(workload) ? excess(most, workload) : undefined;
    return text && `${text} ${name}=${value}, so the real product rejects them; the simulation serves them`;
  };
  return { [name]: { ...setting, isLimit: true, as, warning } };
}

export const sizeLimit = (name: string, setting: Limit, kilo = 1024): Product["settings"] =>
  limit(
    name,
    { ...setting, meaning: "maximum size of a request in bytes; a larger payload gets a warning" },
    kilo,
    (most, { payload, reads }) => {
      const fraction = distributionFrom(payload).survival(most);
      if (reads === 1 || fraction < RARE) return undefined;
      return `${Number((100 * fraction).toPrecision(2))}% of the payloads exceed`;
    },
  );

export const connectionLimit = (name: string, setting: Limit): Product["settings"] =>
  limit(
    name,
    { ...setting, meaning: "maximum number of connections; more closed-loop clients get a warning" },
    1000,
    (most, { arrivals }) =>
      "clients" in arrivals && arrivals.clients > most
        ? `without a connection pool, ${arrivals.clients - most} of ${arrivals.clients} clients exceed`
        : undefined,
  );
