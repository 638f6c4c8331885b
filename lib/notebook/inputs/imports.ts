/** Finds the user's modules and the packages that a script or a cell imports. */
import { readFileSync } from "node:fs";
import { dirname, parse, resolve } from "node:path";
import type { BuildFailure } from "esbuild";
import { DataError } from "../../core/errors.ts";
import { loadCompiler } from "../../runs/code/compiler.ts";
import { leaveLibraryOut, loadEsbuild } from "../../runs/code/esbuild.ts";
import { projectRoot } from "../project-root.ts";

/** One of the user's modules, or a cell of a notebook. */
export interface UserModule {
  /** The absolute path of the module or the notebook. */
  readonly file: string;
  readonly code: string;
  /** The path of the user's file, or the name of the package, that each specifier imports. */
  readonly imports: ReadonlyMap<string, string>;
  /** True for a cell whose variables a page's sliders change. */
  readonly hasSliders?: boolean;
}

const STDIN = "<stdin>";

export class Imports {
  /** The modules that were found, by path. */
  readonly modules = new Map<string, UserModule>();
  /** The specifiers of the packages and Node's modules that were found. */
  readonly packages = new Set<string>();

  /**
   * Adds a module and all that it imports. Returns its path, or its name if it is a package.
   *
   * @throws DataError if a module is missing or does not compile
   */
  async add(specifier: string, folder: string): Promise<string> {
    // esbuild follows links in its working directory, which the root cannot have.
    const { root } = parse(folder);
    const { metafile } = await loadEsbuild()
      .build({
        stdin: { contents: `import ${JSON.stringify(specifier)};`, resolveDir: folder },
        absWorkingDir: root,
        preserveSymlinks: true,
        bundle: true,
        format: "esm",
        platform: "node",
        packages: "external",
        metafile: true,
        write: false,
        logLevel: "silent",
        plugins: [{ name: "library", setup: leaveLibraryOut }],
      })
      .catch(({ errors, message }: BuildFailure) => {
        const { text = message, location } = errors?.[0] ?? {};
        const isInFile = location && !location.file.endsWith(STDIN);
        throw new DataError(isInFile ? `${resolve(root, location.file)}:${location.line}: ${text}` : text);
      });
    let found = specifier;
    for (const [name, input] of Object.entries(metafile.inputs)) {
      const imports = new Map<string, string>();
      for (const { path, original = path, external } of input.imports) {
        imports.set(original, external ? path : resolve(root, path));
        if (external) this.packages.add(path);
      }
      // An import with attributes has them after its path.
      const suffix = input.with === undefined ? -1 : name.lastIndexOf(" with {");
      const file = resolve(root, suffix < 0 ? name : name.slice(0, suffix));
      if (name.endsWith(STDIN)) [found] = imports.values();
      else this.modules.set(file, { file, code: readFileSync(file, "utf8"), imports });
    }
    return found;
  }

  /**
   * Adds a cell's imports. As in the kernel, a path starts at the notebook's folder, or else at the project's root.
   *
   * @throws DataError if a module is missing or does not compile
   */
  async addCell(code: string, file: string): Promise<UserModule> {
    const imports = new Map<string, string>();
    for (const { fileName } of loadCompiler().preProcessFile(code, true, true).importedFiles) {
      const found = await this.add(fileName, dirname(file))
        .catch(() => this.add(fileName, projectRoot(dirname(file))))
        .catch(() => {
          throw new DataError(`a cell imports ${fileName}, which is missing or does not compile`);
        });
      imports.set(fileName, found);
    }
    return { file, code, imports };
  }
}
