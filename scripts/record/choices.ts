/**
 * Closed lists of choices in declarations: unions and constant lists of words.
 *
 * One choice more (a new kind of fault, a new state of a result) is growth: no program written before ever asks for it.
 * To the type checker a result that may be one thing more is a narrower promise. So the released lists get what has been
 * added since, and what the checker then still refuses is a choice that was taken away.
 */
import ts from "typescript";
import type { Declarations } from "./declarations.ts";

/** Choices by the place of their list: the texts of its members, and how other files name those. */
export type Choices = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** The types of a state by name: how other files name them, and their members. */
export type Members = ReadonlyMap<string, { readonly named: string; readonly names: readonly string[] }>;

/** The declaration and fields around a list: `IsolationFault way`. */
export function placeOf(node: ts.Node, file: ts.SourceFile): string {
  const names: string[] = [];
  for (let at = node.parent; at !== undefined && !ts.isSourceFile(at); at = at.parent) {
    const { name } = at as Partial<ts.NamedDeclaration>;
    if (name !== undefined) names.unshift(name.getText(file));
  }
  return names.join(" ");
}

/** The members of a list of choices; undefined for any other type. */
export function membersOf(node: ts.Node): readonly ts.TypeNode[] | undefined {
  if (ts.isUnionTypeNode(node)) return node.types;
  const isList = ts.isTupleTypeNode(node) && node.elements.length > 0 && node.elements.every(isWord);
  return isList ? (node.elements as readonly ts.TypeNode[]) : undefined;
}

const isWord = (node: ts.Node): boolean => ts.isLiteralTypeNode(node) && ts.isStringLiteral(node.literal);

/** Whether a type is the names of a table: `type Feature = keyof typeof FEATURES`. */
export const isTableNames = (node: ts.Node): boolean =>
  ts.isTypeOperatorNode(node) &&
  node.operator === ts.SyntaxKind.KeyOfKeyword &&
  ts.isTypeAliasDeclaration(node.parent);

/** Stands for all names of a table. */
export const TABLE_NAMES = "keyof";

/** What tells a member from the others: its word, its name, or the first field of it that is a word. */
export function choiceText(node: ts.TypeNode, file: ts.SourceFile): string | undefined {
  if (isWord(node)) return node.getText(file);
  if (ts.isTypeReferenceNode(node) && node.typeArguments === undefined) return node.getText(file);
  if (!ts.isTypeLiteralNode(node)) return undefined;
  const field = node.members.find(
    (member): member is ts.PropertySignature =>
      ts.isPropertySignature(member) && member.type !== undefined && isWord(member.type),
  );
  return field === undefined ? undefined : `{ ${field.getText(file).replace(/;$/, "")} }`;
}

/** All choices of a state; `folder` is where its files stand for others. */
export function choicesOf(declarations: Declarations, folder: string): Choices {
  const home = new Map<string, string>();
  for (const [path, text] of declarations)
    for (const [, name] of text.matchAll(/^export (?:interface|type) (\w+)/gm))
      home.set(name, `import("${folder}/${path}").${name}`);
  const found = new Map<string, Map<string, string>>();
  const twice = new Set<string>();
  for (const [path, text] of declarations) {
    const file = ts.createSourceFile(path, text, ts.ScriptTarget.ES2022, true);
    const visit = (node: ts.Node): void => {
      const table = isTableNames(node) ? home.get(placeOf(node, file)) : undefined;
      if (table !== undefined) found.set(placeOf(node, file), new Map([[TABLE_NAMES, table]]));
      const members = membersOf(node) ?? [];
      const place = members.length === 0 ? "" : placeOf(node, file);
      const choices = new Map<string, string>();
      for (const member of members) {
        const choice = choiceText(member, file);
        const within = home.get(place);
        const named = isWord(member)
          ? choice
          : ts.isTypeReferenceNode(member)
            ? home.get(choice ?? "")
            : within && `Extract<${within}, ${choice}>`;
        if (choice === undefined || named === undefined) continue;
        choices.set(choice, named);
      }
      if (found.has(place)) twice.add(place);
      if (members.length > 0) found.set(place, choices);
      ts.forEachChild(node, visit);
    };
    visit(file);
  }
  // Which of two lists at one place is meant cannot be told: the checker then judges them as they stand.
  for (const place of twice) found.delete(place);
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
