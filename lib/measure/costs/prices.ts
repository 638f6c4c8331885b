/** Looks up cloud prices in the dated tables in `data/prices`, or in a user's own file. */
import { DomainError, show, UsageError, unknownName } from "../../core/errors.ts";
import type { PriceSpec } from "../../core/spec/prices.ts";
import { realSite } from "../../core/spec/real-sites.ts";
import type { NetworkSpec, SystemSpec } from "../../core/spec/system.ts";
import { pricedMachine, priceList } from "../../input/price-list.ts";
import { sheetIn } from "../../input/tables/json-sheet.ts";
import { openText } from "../../input/text-source.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { billedRoles } from "./run-cost.ts";

/** A machine type from a price table. */
export interface RentedMachine {
  /** Name in the form `aws/c7g.large@eu-central-1`. */
  readonly name: string;
  readonly vcpu: number;
  readonly memoryGiB: number;
  /** On-demand price in US dollars per hour. */
  readonly perHour: number;
  /** Month in which the price applied, such as `2025-04`. */
  readonly date: string;
}

/** Options of `withPrices`: the prices of machines, traffic, and requests. */
export interface PriceOptions {
  /**
   * A machine from the built-in table (`aws/c7g.large@eu-central-1`), a machine from your own file
   * (`prices.csv#ours`), or a price in US dollars per hour. Services that name their own `machine` do not need
   * it.
   */
  readonly machine?: string | number;
  /**
   * Price of traffic between sites: US dollars per 10^9 bytes, or the cloud region of each site, such as `{
   * Frankfurt: "aws/eu-central-1" }`. Sites in the same region are billed as availability zones. By default,
   * traffic is free.
   */
  readonly traffic?: number | Readonly<Record<string, string>>;
  /** US dollars per million requests. Defaults to 0. */
  readonly requests?: number;
}

const MACHINES = "data/prices/machines.csv";
const TRAFFIC = "data/prices/traffic.csv";
const UNIT_BYTES = { GB: 1e9, GiB: 2 ** 30 } as const;
/** Providers whose "GB" is 2^30 bytes. The header of the traffic table gives the sources. */
const BILLS_PER_GIB: ReadonlySet<string> = new Set(["gcp", "azure"]);
const WHERE = "prices";

type Row = Readonly<Record<string, string>>;

function rowsOf(path: string): Row[] {
  const { rows } = sheetIn(openText(path));
  const [header, ...body] = rows.map(({ cells }) => cells);
  return body.map((cells) => Object.fromEntries(header.map((name, i) => [name.trim(), cells[i] ?? ""])));
}

/**
 * Lists the machines in the built-in price table, or in a CSV file of your own.
 *
 * A file needs a column of names, such as `machine`, and one of prices, such as `usd_h`. The columns `cloud`,
 * `region`, `vcpu`, `memory_gib`, and `date` are optional.
 *
 * @example rentedMachines().find(({ name }) => name === "aws/c7g.large@us-east-1")?.perHour; // => 0.0725
 */
export function rentedMachines(path: string = MACHINES): RentedMachine[] {
  return priceList(path).map(({ machine }) => machine());
}

/**
 * Looks up a machine by name, such as `aws/c7g.large@eu-central-1`, or `prices.csv#ours` for a file of your
 * own. Further selectors choose among several rows or price columns, as in `prices.csv#ours#Linux`.
 *
 * @throws UsageError if the machine is unknown; the message suggests the closest name
 * @throws DataError if several rows give the machine different prices
 * @example rentedMachine("aws/c7g.large@us-east-1").vcpu; // => 2
 */
export function rentedMachine(name: string): RentedMachine {
  const [, path, own] = /^(.+?\.\w+)#(.+)$/.exec(name) ?? [name, MACHINES, name];
  const [wanted, ...selectors] = own.split("#");
  const all = priceList(path, selectors);
  const found = pricedMachine(path, all, wanted);
  if (found !== undefined) return found;
  // If the machine type exists in other regions, suggest those.
  const model = wanted.split("@")[0];
  const elsewhere = all
    .filter((machine) => machine.name.startsWith(`${model}@`))
    .map((machine) => machine.name);
  throw unknownName(
    WHERE,
    "machine",
    wanted,
    elsewhere.length > 0 ? elsewhere : [...new Set(all.map((one) => one.name.split("@")[0]))],
  );
}

/** A traffic price as its provider quotes it. */
interface TrafficRate {
  readonly dollars: number;
  readonly unit: keyof typeof UNIT_BYTES;
}

/**
 * Returns a function that looks up the traffic price between two sites. Two sites in the same region count as
 * different availability zones.
 */
function regionRates(
  regionOf: Readonly<Record<string, string>>,
  sites: readonly string[],
): (from: string, to: string) => TrafficRate {
  const table = rowsOf(TRAFFIC);
  const known = [...new Set(table.map((row) => `${row.cloud}/${row.from}`))];
  for (const site of sites) {
    if (regionOf[site] === undefined)
      throw new UsageError(`${WHERE}: traffic must name the region of every site; ${show(site)} is missing`);
    if (!known.includes(regionOf[site])) throw unknownName(WHERE, "region", regionOf[site], known);
  }
  return (fromSite, toSite) => {
    const from = regionOf[fromSite];
    const to = regionOf[toSite];
    const row = table.find(
      (one) =>
        `${one.cloud}/${one.from}` === from &&
        (from === to ? one.to === "other zone" : `${one.to_cloud}/${one.to}` === to),
    );
    if (row === undefined) throw new DomainError(`${WHERE}: ${TRAFFIC} has no price from ${from} to ${to}`);
    return {
      dollars: Number(row.usd_per_GB),
      unit: BILLS_PER_GIB.has(row.cloud) ? "GiB" : "GB",
    };
  };
}

function trafficPrices(
  traffic: NonNullable<PriceOptions["traffic"]>,
  network: NetworkSpec,
): Pick<PriceSpec, "perByte" | "trafficRates"> {
  const sites = network.sites.map((_, site) => network.sites[realSite(network, site)]);
  const rateOf =
    typeof traffic === "number"
      ? (): TrafficRate => ({ dollars: traffic, unit: "GB" })
      : regionRates(traffic, sites);
  const rates = sites.map((from) => sites.map((to) => (from === to ? null : rateOf(from, to))));
  const quoted = rates
    .flat()
    .flatMap((rate) => rate ?? [])
    .sort((a, b) => a.dollars - b.dollars);
  return {
    perByte: rates.map((row) =>
      row.map((rate) => (rate === null ? 0 : rate.dollars / UNIT_BYTES[rate.unit])),
    ),
    trafficRates: [...new Set(quoted.map(({ dollars, unit }) => `$${dollars} per ${unit}`))],
  };
}

/**
 * Returns a copy of a system with prices, so that studies also report the metrics `monthlyCost` and
 * `costPerMillion`.
 *
 * Clients, load balancers, and routers are not billed. An autoscaled fleet is billed for the machine time it
 * uses.
 *
 * @throws UsageError for an unknown machine or region
 * @throws DomainError for a negative price
 * @example
 * withPrices(raft({ network: network.lan({ nodes: 3, rtt: ms(1) }) }), { machine: 0.1 }).prices?.machineHour; // => 0.1
 */
export function withPrices(system: SystemSpec, { machine, traffic, requests = 0 }: PriceOptions): SystemSpec {
  const hourly = (given: string | number): number =>
    typeof given === "number" ? given : rentedMachine(given).perHour;
  const own = protocolNamed(system.protocol).deployment?.machines(system.settings) ?? {};
  const unpriced = [...billedRoles(system).keys()].find((role) => !Object.hasOwn(own, role));
  if (machine === undefined && unpriced !== undefined)
    throw new UsageError(
      `${WHERE}: the machine of ${unpriced} is missing; set it, or a price for all machines`,
    );
  const machineHour = hourly(machine ?? 0);
  const roleHour = Object.fromEntries(Object.entries(own).map(([role, one]) => [role, hourly(one)]));
  for (const [name, price] of Object.entries({ machine: machineHour, requests, traffic }))
    if (typeof price === "number" && !(price >= 0 && Number.isFinite(price)))
      throw new DomainError(`${WHERE}: ${name} must be >= 0 US dollars, got ${show(price)}`);
  const prices: PriceSpec = {
    machineHour,
    ...(Object.keys(own).length === 0 ? {} : { roleHour }),
    ...(traffic === undefined ? {} : trafficPrices(traffic, system.network)),
    ...(requests === 0 ? {} : { request: requests / 1e6 }),
  };
  return { ...system, prices };
}
