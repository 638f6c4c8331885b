/** The bandwidth of the links between sites. */
import { DomainError, UsageError, unknownName } from "../errors.ts";
import { checkNumber } from "../settings/parameters.ts";
import { domainOf, MACHINE_SETTINGS } from "../settings/shared-settings.ts";
import { type BandwidthInput, parseQuantity } from "../units.ts";
import type { NetworkSpec, SiteLinksSpec } from "./system.ts";

/** The options of a network builder that limit the traffic between sites. */
export interface SiteLinkOptions {
  /**
   * Bandwidth from one site to another: one value for all pairs, or a row for each sending site. Null means
   * unlimited. Traffic within a site is not limited.
   */
  readonly siteBandwidth?: BandwidthInput | null | readonly (readonly (BandwidthInput | null)[])[];
  /** `shared` (the default) divides that bandwidth among a site's nodes. `per-connection` gives it to each connection. */
  readonly siteLinks?: SiteLinksSpec["sharing"];
}

/** Validates the options, and returns the network's field, which is absent if no link is limited. */
export function siteLinksOf(
  where: string,
  sites: readonly string[],
  { siteBandwidth: given, siteLinks: sharing }: SiteLinkOptions,
): Pick<NetworkSpec, "siteLinks"> {
  const { choices } = MACHINE_SETTINGS.siteLinks;
  if (sharing !== undefined && !choices.includes(sharing))
    throw unknownName(where, "siteLinks", String(sharing), choices);
  if (sharing !== undefined && given === undefined)
    throw new UsageError(`${where}: siteLinks has no effect without siteBandwidth or a column of bandwidths`);
  if (given === undefined || given === null) return {};
  const read = (name: string, value: unknown): number =>
    checkNumber(
      where,
      name,
      parseQuantity(`${where}: ${name}`, value, "bandwidth"),
      domainOf("siteBandwidth"),
    );
  const { length } = sites;
  const rows =
    typeof given === "object"
      ? given
      : new Array(length).fill(new Array(length).fill(read("siteBandwidth", given)));
  if (rows.length !== length || rows.some((row) => row?.length !== length))
    throw new DomainError(`${where}: siteBandwidth must be one value, or ${length} rows of ${length}`);
  const bandwidth = sites.map((from, i) =>
    sites.map((to, j) =>
      i === j || rows[i][j] === null ? null : read(`siteBandwidth from ${from} to ${to}`, rows[i][j]),
    ),
  );
  const isLimited = bandwidth.some((row) => row.some((one) => one !== null));
  return isLimited ? { siteLinks: { bandwidth, sharing: sharing ?? "shared" } } : {};
}

/** Returns the lowest bandwidth between two sites in bit/s, or null if none is limited. */
export const slowestSiteLink = ({ siteLinks }: NetworkSpec): number | null =>
  siteLinks?.bandwidth.flat().reduce((least, one) => (least && one ? Math.min(least, one) : least || one)) ??
  null;
