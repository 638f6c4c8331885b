/** Keeps the types of Node's large and rarely used modules from the kernel's compiler, until a file imports one. */
import { isBuiltin } from "node:module";
import { posix } from "node:path";
import type ts from "typescript";

/** These modules have over a quarter of Node's declarations. They declare no globals, and no other module builds on them. */
const RARE = ["cluster", "http2", "inspector", "repl", "test", "zlib"];

const isOfNode = (path: string): boolean => path.includes("/@types/node/");

/** Returns the module of a specifier or of a relative file, such as `test` for `node:test/reporters` and `../test.d.ts`. */
const moduleOf = (name: string): string => name.replace(/^node:|^[./]+/, "").split(/[./]/)[0];

export class NodeTypes {
  /** The module of each file that was left out, keyed by its path. */
  readonly #withheld = new Map<string, string>();
  readonly #imported = new Set<string>();

  /** The withheld files that the program needs as roots. */
  get needed(): string[] {
    return [...this.#withheld].flatMap(([path, module]) => (this.#imported.has(module) ? path : []));
  }

  /** Removes the rare modules from the references of Node's index. */
  withhold(file: ts.SourceFile): void {
    if (!isOfNode(file.fileName)) return;
    const rare = file.referencedFiles.filter(({ fileName }) => RARE.includes(moduleOf(fileName)));
    for (const { fileName } of rare)
      this.#withheld.set(posix.join(file.fileName, "..", fileName), moduleOf(fileName));
    file.referencedFiles = file.referencedFiles.filter((reference) => !rare.includes(reference));
  }

  /** Returns a host that notes the imports of Node's modules. */
  watching(host: ts.CompilerHost): ts.CompilerHost {
    const watched: ts.CompilerHost = Object.create(host);
    const resolve = host.resolveModuleNameLiterals?.bind(host);
    if (resolve === undefined) return watched;
    watched.resolveModuleNameLiterals = (names, from, ...rest) => {
      const builtins = names.filter(({ text }) => isBuiltin(text) || text.startsWith("node:"));
      if (!isOfNode(from)) for (const { text } of builtins) this.#imported.add(moduleOf(text));
      // Node's types declare its modules, so a search for packages of those names would be wasted.
      return builtins.length === names.length
        ? names.map(() => ({ resolvedModule: undefined }))
        : resolve(names, from, ...rest);
    };
    return watched;
  }
}
