/**
 * Keeps each notebook variable consistent across all cells that declare, assign, or read it.
 *
 * tslab compiles each cell to a function, so a top-level `let` is a local whose value is copied to `exports`.
 * A later cell assigns only the copy, while closures in the original cell keep seeing the old value. To fix
 * this, each cell registers setters for its variables, and an assignment to `exports` calls all of them.
 */
import type ts from "typescript";

/** Setters for one cell's variables, keyed by name. */
type Setters = Readonly<Record<string, (value: unknown) => void>>;

/** The global `__tslab__`, from which every cell gets its `exports`. */
interface CellScope {
  exports: Record<string, unknown>;
  share?: (setters: Setters) => Setters;
}

/** Name of the constant that holds a cell's setters. See `shareVariables`. */
const OWN_SETTERS = "__shared__";

/** Returns the names of the top-level `let` and `var` declarations in a cell's emitted JavaScript. */
function variables(compiler: typeof ts, javascript: string): string[] {
  const source = compiler.createSourceFile("cell.js", javascript, compiler.ScriptTarget.ES2022, false);
  const names: string[] = [];
  const add = (name: ts.BindingName): void => {
    if (compiler.isIdentifier(name)) names.push(name.text);
    else for (const element of name.elements) if (!compiler.isOmittedExpression(element)) add(element.name);
  };
  for (const statement of source.statements) {
    if (!compiler.isVariableStatement(statement)) continue;
    const { declarationList } = statement;
    if ((declarationList.flags & compiler.NodeFlags.Const) !== 0) continue;
    for (const { name } of declarationList.declarations) add(name);
  }
  return [...new Set(names)];
}

/**
 * Prepends code to a compiled cell that registers its variables' setters.
 *
 * @param javascript the cell as an ES module
 * @param compiled the same cell as CommonJS
 */
export function sharingVariables(compiler: typeof ts, javascript: string, compiled: string): string {
  // Remove the `exports.x = void 0` preamble, so that a redeclared variable keeps its old value until its
  // declaration runs. Other cells' functions may read it, or the cell may fail first.
  const kept = compiled.replace(/^(?:exports\.[\p{ID_Continue}$]+ = )+void 0;$/gmu, "");
  const names = variables(compiler, javascript);
  if (names.length === 0) return kept;
  // Each setter references the constant that holds all of the cell's setters. This keeps the setters from
  // being garbage-collected while any closure from the cell is alive.
  const setters = names.map((name) => `${name}: ($) => { ${OWN_SETTERS}; ${name} = $; }`);
  return `const ${OWN_SETTERS} = __tslab__.share?.({ ${setters.join(", ")} }); ${kept}`;
}

/** Makes each assignment to `exports` update that variable in every cell that declares it. */
export function shareVariables(): void {
  const scope = (globalThis as unknown as { __tslab__: CellScope }).__tslab__;
  // Use weak references, so that rerunning a cell does not retain the data of its earlier runs.
  const known = new Map<string, WeakRef<Setters>[]>();
  scope.share = (setters) => {
    const own = new WeakRef(setters);
    for (const name of Object.keys(setters))
      known.set(name, [...(known.get(name) ?? []).filter((other) => other.deref() !== undefined), own]);
    return setters;
  };
  // tslab reads a cell's exports from an object that is slow to write to. Store the values in that object's
  // prototype instead.
  const values: Record<PropertyKey, unknown> = {};
  Object.setPrototypeOf(scope.exports, values);
  scope.exports = new Proxy(values, {
    set(_, name, value) {
      for (const setters of known.get(name as string) ?? []) {
        try {
          setters.deref()?.[name as string]?.(value);
        } catch {
          // The cell that owns this setter has not yet executed the variable's declaration.
        }
      }
      values[name] = value;
      return true;
    },
    // Imports are re-exported as non-configurable getters. Store the value instead, so that it can be
    // redefined.
    defineProperty(_, name, { get, value }) {
      if (name !== "__esModule") values[name] = get === undefined ? value : get();
      return true;
    },
  });
}
