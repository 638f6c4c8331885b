/** `protolab products [NAME]`: products that people run, their settings, and how well they were predicted; and their names elsewhere. */
import { unknownName } from "../../lib/core/errors.ts";
import type { SystemSpec } from "../../lib/core/system.ts";
import { readFileText } from "../../lib/input/file-text.ts";
import type { Calibration } from "../../lib/products/calibration.ts";
import { readConfiguration } from "../../lib/products/configuration.ts";
import { productIndex } from "../../lib/products/index.ts";
import { fromProduct } from "../../lib/products/origin.ts";
import { type Product, simulationSettings } from "../../lib/products/product.ts";
import { readSettings } from "../../lib/scenario/setting-texts.ts";
import { type Listing, tell } from "./listing.ts";
import type { Terminal } from "./terminal.ts";
import { columns, paragraph } from "./text-table.ts";

/** Lists all products or those about a word, or shows one. */
export async function products(
  terminal: Terminal,
  name: string | undefined,
  options: { readonly json?: boolean },
): Promise<number> {
  const listing: Listing<Product> = {
    command: "products",
    all: productIndex,
    other: (given) => {
      throw unknownName("products", "product", given, [...productIndex.keys()]);
    },
    line: ({ name: id, version, title, measured }) => [`${id} ${version}`, title, measured.split(":")[0]],
    about: ({ protocol, settings }) => [
      protocol,
      ...Object.entries(settings).flatMap(([key, { meaning }]) => [key, meaning]),
    ],
    answers: () => [],
    json: productJson,
    text: (product) => productText(product, terminal.width),
  };
  await tell(terminal, listing, name, options);
  return 0;
}

export interface InProtocolWords {
  readonly name: string;
  readonly set: readonly string[];
  /** Call it with each system that is built from `set`, so that warnings use the product's names. */
  readonly attribute: (system: SystemSpec) => void;
}

/** What a command line calls a system, in the words of the protocol: `haproxy` with `balance=leastconn` is a balancer. */
export function inProtocolWords(name: string, set: readonly string[]): InProtocolWords {
  const product = productIndex.get(name);
  if (product === undefined) return { name, set, attribute: () => {} };
  const { config, ...given } = readSettings(name, "--set", set) as Record<string, string>;
  const read = config === undefined ? {} : readConfiguration(product, readFileText(config), config);
  const settings = simulationSettings(product, { ...read, ...given });
  return {
    name: product.protocol,
    set: Object.entries(settings).map(([key, text]) => `${key}=${text}`),
    attribute: (system) => fromProduct(system, product, { ...read, ...given }),
  };
}

function productJson({
  name,
  title,
  version,
  protocol,
  settings,
  costs,
  costsSource,
  measured,
}: Product): object {
  return {
    ...{ name, title, version, protocol, costs, costsSource, measured },
    settings: Object.entries(settings).map(([key, { meaning, default: fallback, source }]) => ({
      ...{ name: key, meaning, default: fallback ?? null, source },
    })),
  };
}

function productText(product: Product, width: number): string[] {
  const { name, title, version, protocol, settings, costs, costsSource, measured, calibration } = product;
  const rows = columns(
    Object.entries(settings).map(([key, { default: fallback = "off" }]) => [`    ${key}`, fallback]),
  );
  return [
    `${name}: ${title} ${version}`,
    ...paragraph("  simulated as", protocol, 16, width),
    ...paragraph("  predicted", measured, 16, width),
    ...paragraph(
      "  costs",
      Object.entries(costs)
        .map((cost) => cost.join("="))
        .join(", ") || "none",
      16,
      width,
    ),
    ...paragraph("", costsSource, 16, width),
    "",
    "  settings and defaults",
    ...Object.values(settings).flatMap(({ meaning, source }, i) => [
      rows[i],
      ...paragraph("", `${meaning} (${source})`, 8, width),
    ]),
    "",
    `  npx protolab simulate ${name} takes these, all settings of ${protocol}, and config=FILE for the product's own file.`,
    ...(calibration === undefined ? [] : ["", ...ownMeasurements(name, calibration, width)]),
  ];
}

/** How to replace the costs by those of the user's own machine. */
function ownMeasurements(name: string, { measurements }: Calibration, width: number): string[] {
  const files = measurements.map((_, i) => `${i + 1}.txt`);
  return [
    "  On your own machine, while it does nothing else:",
    ...measurements.flatMap(({ of, command }, i) => [
      `    ${command} > ${files[i]}`,
      ...paragraph("", of, 8, width),
    ]),
    `    npx protolab fit ${name} ${files.join(" ")}`,
  ];
}
