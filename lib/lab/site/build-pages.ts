/** Builds the workbench's assets: a bundle for each page, Explore's worker, the stories' cards, and the stylesheets. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { keepBundle } from "../../runs/code/worker-bundle.ts";
import { listedSystem, SHIPPED, systemNamed } from "../explore/catalog.ts";
import { buildWorker, IN_PAGES } from "./build-worker.ts";
import { bundleForPage, cannotBundle, libraryFile, ROOT } from "./page-bundler.ts";
import { PAGES_FOLDER, PAGES_SOURCE, type Pages } from "./pages.ts";
import { storyCards } from "./story-cards.ts";
import { LIST_SCRIPT, listScript } from "./system-scripts.ts";

const ENTRIES = ["home", "explore", "notebook", "app", "manual"];
const STYLES = ["lab.css", "manual.css"];
const stylePath = (name: string): string => join(ROOT, "lib", "lab", "pages", name);
/** The modules that shape the assets without being bundled into them. */
const BUILDERS = [
  "site/build-worker",
  "site/page-bundler",
  "explore/catalog",
  "explore/measured-regions",
  "explore/presets",
  "explore/derived-knobs",
  "site/story-cards",
];

/** Some assets, and the source files whose change makes them stale. */
interface Part {
  readonly pages: Pages;
  readonly inputs: readonly string[];
}

async function scriptOf(name: string): Promise<Part> {
  const entryPoints = [libraryFile(`lab/pages/${name}`)];
  const { outputs, inputs } = await bundleForPage({ entryPoints }, { replaced: IN_PAGES }).catch(
    cannotBundle,
  );
  return { pages: Object.fromEntries(outputs.map(({ name, code }) => [name, code])), inputs };
}

/** Returns an asset that the library computes. The worker's sources include all that it depends on. */
const dataOf = (name: string, value: unknown): Part => ({
  pages: { [name]: JSON.stringify(value) },
  inputs: [],
});

/** The function that builds each asset. */
const MAKERS = new Map<string, () => Promise<Part>>([
  ...ENTRIES.map((name) => [`${name}.js`, () => scriptOf(name)] as const),
  ["stories.json", async () => dataOf("stories.json", storyCards())],
  ["systems.json", async () => dataOf("systems.json", SHIPPED.map(systemNamed))],
  ["explore-worker.js", () => buildWorker(SHIPPED.map(systemNamed))],
]);

const styles = (): Pages =>
  Object.fromEntries(STYLES.map((name) => [name, readFileSync(stylePath(name), "utf8")]));

/** Builds each asset once, when it is first needed. All methods throw a DataError if bundling fails. */
export class PageBuilder {
  readonly #begun = Date.now();
  readonly #parts = new Map<string, Promise<Part>>();

  async #part(name: string): Promise<Part | undefined> {
    const part = this.#parts.get(name) ?? MAKERS.get(name)?.();
    if (part === undefined) return undefined;
    this.#parts.set(name, part);
    // The user may install a missing dependency, and reload.
    part.catch(() => this.#parts.delete(name));
    return part;
  }

  /** Returns the stylesheets, and the asset of this name if there is one. */
  async only(name: string): Promise<Pages> {
    if (name === LIST_SCRIPT) return { ...styles(), ...listScript(SHIPPED.map(listedSystem)) };
    return { ...styles(), ...(await this.#part(name))?.pages };
  }

  async all(): Promise<Part> {
    const pages = { ...styles() };
    const inputs = [
      ...BUILDERS.map((name) => libraryFile(`lab/${name}`)),
      ...STYLES.map(stylePath),
      PAGES_SOURCE,
    ];
    for (const name of MAKERS.keys()) {
      const part = await this.#part(name);
      Object.assign(pages, part?.pages);
      inputs.push(...(part?.inputs ?? []));
    }
    return { pages, inputs: [...new Set(inputs)] };
  }

  /** Builds all assets, and caches them on disk. */
  async keepAll(): Promise<Pages> {
    const { pages, inputs } = await this.all();
    const contents = Buffer.from(JSON.stringify(pages));
    keepBundle(PAGES_SOURCE, PAGES_FOLDER, { contents, inputs, begun: this.#begun, ending: "json" });
    return pages;
  }
}

export const buildPages = (): Promise<Pages> => new PageBuilder().keepAll();
