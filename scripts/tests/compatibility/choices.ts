/**
 * Finds the lists of choices in type declarations: unions and tuples of string literals.
 *
 * Adding a choice, such as a new kind of fault, does not break existing programs, because they never request
 * it. But the type checker treats a wider result type as incompatible. So the compatibility check first
 * extends each released list with the choices added since. Any remaining mismatch means that a choice was
 * removed.
 */
import ts from "typescript";
import type { Declarations } from "./declarations.ts";

/**
 * The lists of choices, keyed by where they are declared (see `locationOf`). In each list, the text of a
 * choice maps to a type expression by which other files can refer to that choice.
 */
export type Choices = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** Types by name, each with an `import(…)` expression that refers to it and the names of its members. */
export type Members = ReadonlyMap<string, { readonly named: string; readonly names: readonly string[] }>;

/**
 * Returns the names of the declarations that enclose a node, outermost first, such as `IsolationFault way`.
 */
export function locationOf(node: ts.Node, file: ts.SourceFile): string {
  const names: string[] = [];
  for (let at = node.parent; at !== undefined && !ts.isSourceFile(at); at = at.parent) {
    const { name } = at as Partial<ts.NamedDeclaration>;
    if (name !== undefined) names.unshift(name.getText(file));
  }
  return names.join(" ");
}

/** Returns the members of a union or of a tuple of string literals, or undefined for any other type. */
export function membersOf(node: ts.Node): readonly ts.TypeNode[] | undefined {
  if (ts.isUnionTypeNode(node)) return node.types;
  const isList =
    ts.isTupleTypeNode(node) && node.elements.length > 0 && node.elements.every(isStringLiteralType);
  return isList ? (node.elements as readonly ts.TypeNode[]) : undefined;
}

const isStringLiteralType = (node: ts.Node): boolean =>
  ts.isLiteralTypeNode(node) && ts.isStringLiteral(node.literal);

/** Returns whether a node is the `keyof` in an alias such as `type Feature = keyof typeof FEATURES`. */
export const isKeyofAlias = (node: ts.Node): boolean =>
  ts.isTypeOperatorNode(node) &&
  node.operator === ts.SyntaxKind.KeyOfKeyword &&
  ts.isTypeAliasDeclaration(node.parent);

/** The key under which `Choices` stores a `keyof` alias as a whole. */
export const ALL_KEYS = "keyof";

/**
 * Returns the text that identifies a union member: its string literal, its type name, or its first
 * string-literal field.
 */
export function choiceText(node: ts.TypeNode, file: ts.SourceFile): string | undefined {
  if (isStringLiteralType(node)) return node.getText(file);
  if (ts.isTypeReferenceNode(node) && node.typeArguments === undefined) return node.getText(file);
  if (!ts.isTypeLiteralNode(node)) return undefined;
  const field = node.members.find(
    (member): member is ts.PropertySignature =>
      ts.isPropertySignature(member) && member.type !== undefined && isStringLiteralType(member.type),
  );
  return field === undefined ? undefined : `{ ${field.getText(file).replace(/;$/, "")} }`;
}

/** Collects every list of choices in the declarations. `folder` is the import path of the declarations. */
export function choicesOf(declarations: Declarations, folder: string): Choices {
  const importTypes = new Map<string, string>();
  for (const [path, text] of declarations)
    for (const [, name] of text.matchAll(/^export (?:interface|type) (\w+)/gm))
      importTypes.set(name, `import("${folder}/${path}").${name}`);
  const found = new Map<string, Map<string, string>>();
  const ambiguous = new Set<string>();
  for (const [path, text] of declarations) {
    const file = ts.createSourceFile(path, text, ts.ScriptTarget.ES2022, true);
    const visit = (node: ts.Node): void => {
      const table = isKeyofAlias(node) ? importTypes.get(locationOf(node, file)) : undefined;
      if (table !== undefined) found.set(locationOf(node, file), new Map([[ALL_KEYS, table]]));
      const members = membersOf(node) ?? [];
      const location = members.length === 0 ? "" : locationOf(node, file);
      const choices = new Map<string, string>();
      for (const member of members) {
        const choice = choiceText(member, file);
        const within = importTypes.get(location);
        const named = isStringLiteralType(member)
          ? choice
          : ts.isTypeReferenceNode(member)
            ? importTypes.get(choice ?? "")
            : within && `Extract<${within}, ${choice}>`;
        if (choice === undefined || named === undefined) continue;
        choices.set(choice, named);
      }
      if (found.has(location)) ambiguous.add(location);
      if (members.length > 0) found.set(location, choices);
      ts.forEachChild(node, visit);
    };
    visit(file);
  }
  // Two lists at one location are ambiguous. Drop both, so that the type checker compares them unchanged.
  for (const location of ambiguous) found.delete(location);
  return found;
}

/** Finds the named interfaces and type aliases. `folder` is the import path of the declarations. */
export function interfacesOf(
  declarations: Declarations,
  folder: string,
  wanted: ReadonlySet<string>,
): Members {
  const found = new Map<string, { readonly named: string; readonly names: readonly string[] }>();
  for (const [path, text] of declarations) {
    if (![...wanted].some((name) => text.includes(` ${name}`))) continue;
    const file = ts.createSourceFile(path, text, ts.ScriptTarget.ES2022, true);
    for (const node of file.statements) {
      if (!ts.isInterfaceDeclaration(node) && !ts.isTypeAliasDeclaration(node)) continue;
      if (!wanted.has(node.name.text)) continue;
      const members: readonly ts.TypeElement[] = ts.isInterfaceDeclaration(node) ? node.members : [];
      const names = members.flatMap(({ name }) => (name === undefined ? [] : [name.getText(file)]));
      found.set(node.name.text, { named: `import("${folder}/${path}").${node.name.text}`, names });
    }
  }
  return found;
}
