/** `models`, `protocols`, `products`, `model`, and `fit`: the commands that simulate nothing. */
import { type Listing, lookUp } from "../../../lib/catalog/listing.ts";
import type { ModelQuery } from "../../../lib/scenario/model-query.ts";
import { checkOutputFile } from "./output-paths.ts";
import { killable, print, type Terminal } from "./terminal.ts";

type Flags = { readonly json?: boolean };

/** Each catalog is loaded on demand, because the models take long to load. */
const CATALOGS = {
  models: async () => (await import("../../../lib/catalog/models.ts")).modelListing,
  products: async () => (await import("../../../lib/catalog/products.ts")).productListing,
  protocols: async () =>
    (await import("../../../lib/catalog/protocols.ts")).protocolListing(
      (await import("./protocol-argument.ts")).protocolArgument,
    ),
};

export async function list(
  terminal: Terminal,
  kind: keyof typeof CATALOGS,
  name: string | undefined,
  { json = false }: Flags,
): Promise<number> {
  terminal.out(`${await lookUp((await CATALOGS[kind]()) as Listing<unknown>, name, json, terminal.width)}\n`);
  return 0;
}

/** Prints the protocol, product, or model with this name. Returns false if there is none. */
export async function describe(terminal: Terminal, name: string): Promise<boolean> {
  for (const kind of ["protocols", "products", "models"] as const)
    if ((await CATALOGS[kind]()).all.has(name)) return (await list(terminal, kind, name, {})) === 0;
  return false;
}

export async function model(terminal: Terminal, name: string, flags: ModelQuery & Flags): Promise<number> {
  const { queryModel } = await import("../../../lib/scenario/model-query.ts");
  checkOutputFile(flags.out);
  const [data, lines] = await killable(terminal, () => queryModel(name, flags, terminal.width));
  return print(terminal, flags, data, () => lines);
}

export async function fit(
  terminal: Terminal,
  kind: string,
  paths: readonly string[],
  flags: Flags,
): Promise<number> {
  const { fitFiles } = await import("../../../lib/scenario/fit.ts");
  const [data, lines] = await killable(terminal, () => fitFiles(kind, paths));
  return print(terminal, flags, data, () => lines);
}
