/** Generates the product reference in `docs/reference/products.md`. */
import { productIndex } from "../../../lib/products/index.ts";
import type { Product } from "../../../lib/products/product.ts";
import { code, plain, table } from "./markdown.ts";

/** Generates a section for each product, with what is simulated, what is not, and its settings. */
export const productSections = (): string => [...productIndex.values()].map(section).join("\n\n");

function section({
  name,
  title,
  version,
  protocol,
  settings,
  simulated = [],
  notSimulated = [],
}: Product): string {
  const omissions = notSimulated.map(({ what, effect, settings: ignored = [] }) => [
    plain(what),
    plain(effect),
    ignored.map(code).join(", "),
  ]);
  const rows = Object.entries(settings).map(
    ([key, { default: fallback = "", unit, aliases = [], meaning, source }]) => [
      [key, ...aliases].map(code).join(", "),
      code(fallback),
      plain(unit === undefined ? meaning : `${meaning}; a bare number is in ${unit}`),
      plain(source),
    ],
  );
  return [
    `## ${name}`,
    `${plain(title)}, version ${version}. It runs on the protocol [${code(protocol)}](protocols.md#${protocol}), which simulates:`,
    simulated.map((item) => `- ${plain(item)}`).join("\n"),
    ...(omissions.length === 0
      ? []
      : [table(["not simulated", "consequence", "ignored settings"], omissions)]),
    ...(rows.length === 0 ? [] : [table(["setting", "default", "meaning", "source"], rows)]),
  ].join("\n\n");
}
