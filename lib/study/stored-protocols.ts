/** Recovers the settings and metrics of the systems in a stored result, without the user's code. */
import type { Dimension } from "../core/units.ts";
import { learnQuantities } from "../measure/metrics/learned-metrics.ts";
import { protocolsOf } from "../measure/metrics/metrics.ts";
import { protocolNamed } from "../protocols/index.ts";
import { type OwnProtocol, registerStandIn } from "../protocols/registry.ts";
import { standInFor } from "../protocols/stand-in.ts";
import { type ResultFile, statedDimensions } from "../views/export/result-file.ts";

/** Returns a stand-in for each of the user's protocols. It also registers them, so that `formula` knows their names. */
export function storedProtocols(stored: ResultFile): OwnProtocol[] {
  return stored.standalone.protocols.map((description) => {
    const own = standInFor(description);
    for (const { system, quantities } of stored.rows)
      if (quantities && system.protocol === description.name) learnQuantities(own.protocol, quantities);
    registerStandIn(own);
    return own;
  });
}

/** Returns the dimension of each setting that a formula may read. */
export function storedDimensions(stored: ResultFile): Record<string, Dimension> {
  const own = protocolsOf(stored.rows).flatMap((name) => {
    const { parameters } = protocolNamed(name);
    return Object.entries(parameters).flatMap(([key, one]) =>
      "dimension" in one ? [[key, one.dimension]] : [],
    );
  });
  return {
    ...statedDimensions(stored),
    ...Object.fromEntries(own),
    ...statedDimensions({ ...stored, setup: [] }),
  };
}
