/**
 * Implements `protolab products [NAME]`, which lists the product presets with their settings and accuracy.
 */

import { unknownName } from "../core/errors.ts";
import { columns, paragraph } from "../core/text-table.ts";
import type { Calibration } from "../products/calibration.ts";
import { productIndex } from "../products/index.ts";
import type { Product } from "../products/product.ts";
import type { Listing } from "./listing.ts";

export const productListing: Listing<Product> = {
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
  text: productText,
};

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
    name,
    title,
    version,
    protocol,
    costs,
    costsSource,
    measured,
    settings: Object.entries(settings).map(([key, { meaning, default: fallback, source }]) => ({
      name: key,
      meaning,
      default: fallback ?? null,
      source,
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
    `  npx protolab simulate ${name} accepts these settings, all ${protocol} settings, and config=FILE to read a native configuration file.`,
    ...(calibration === undefined ? [] : ["", ...calibrationLines(name, calibration, width)]),
  ];
}

/** Formats the instructions for calibrating a product on the user's own hardware. */
function calibrationLines(name: string, { measurements }: Calibration, width: number): string[] {
  const files = measurements.map((_, i) => `${i + 1}.txt`);
  return [
    "  To calibrate for your hardware, run these commands on an idle machine:",
    ...measurements.flatMap(({ of, command }, i) => [
      `    ${command} > ${files[i]}`,
      ...paragraph("", of, 8, width),
    ]),
    `    npx protolab fit ${name} ${files.join(" ")}`,
  ];
}
