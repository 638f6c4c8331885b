/**
 * Rewrites type declarations so that the type checker compares only their public parts, and compares them
 * strictly.
 *
 * Without this, two versions of a branded type or of a class with private members would never be compatible.
 * Also, TypeScript checks method and constructor parameters bivariantly, which would hide an option that
 * became required.
 */
import ts from "typescript";
import {
  ALL_KEYS,
  type Choices,
  choiceText,
  isKeyofAlias,
  locationOf,
  type Members,
  membersOf,
} from "./choices.ts";

/**
 * Descriptive fields. Their literal types are widened, so that editing a description is not a breaking
 * change.
 */
const DESCRIPTIVE_FIELDS = new Set([
  "tex",
  "meaning",
  "title",
  "default",
  "min",
  "max",
  "above",
  "below",
  "source",
]);

/** Classes that only the library instantiates. Their constructors are not part of the public API. */
const RESULT_CLASSES = new Set([
  "AvailabilityResult",
  "ElectionResult",
  "PointResult",
  "Replay",
  "Sim",
  "Study",
  "StudyResult",
]);

/**
 * Interfaces that the library implements and passes to user callbacks. Adding a member breaks no user code.
 */
export const LIBRARY_IMPLEMENTED: ReadonlySet<string> = new Set(["Context", "SystemFacts"]);

/**
 * Interfaces that users implement and the library calls. The library also provides implementations of these
 * interfaces. User code may pass those implementations back to the library, but may not call their methods.
 */
export const USER_IMPLEMENTED: ReadonlySet<string> = new Set(["Protocol"]);

/**
 * A string constant with at least this many words is treated as a description. Rewording it is not a breaking
 * change.
 */
const SENTENCE_WORDS = 8;

/**
 * Types that map each choice of a union to another type. Before the comparison, each released union is
 * extended with the choices added since the release, so these maps must be extended too.
 * `released-programs.test.ts` checks that the released choices still map to the same types.
 */
export const BY_CHOICE: ReadonlySet<string> = new Set(["ValueOf"]);

/**
 * Compatible additions in the current version, which are merged into the released declarations before
 * comparing.
 */
export interface Additions {
  readonly choices: Choices;
  /** The current versions of the types in `LIBRARY_IMPLEMENTED`, `USER_IMPLEMENTED`, and `BY_CHOICE`. */
  readonly members: Members;
}

const NO_ADDITIONS: Additions = { choices: new Map(), members: new Map() };

type Edit = readonly [from: number, to: number, text: string];

/** Rewrites one declaration file. */
export function comparable(path: string, text: string, later = NO_ADDITIONS): string {
  return new Rewriter(ts.createSourceFile(path, text, ts.ScriptTarget.ES2022, true), later).whole();
}

function applyEdits(text: string, edits: readonly Edit[]): string {
  let out = "";
  let at = 0;
  for (const [from, to, replacement] of edits) {
    out += text.slice(at, from) + replacement;
    at = to;
  }
  return out + text.slice(at);
}

class Rewriter {
  readonly #file: ts.SourceFile;
  readonly #later: Additions;

  constructor(file: ts.SourceFile, later: Additions) {
    this.#file = file;
    this.#later = later;
  }

  whole(): string {
    return applyEdits(this.#file.text, this.#edits(this.#file, 0));
  }

  /** Returns a node's original text. */
  #plain(node: ts.Node): string {
    return node.getText(this.#file);
  }

  /** Returns a node's rewritten text. */
  #text(node: ts.Node): string {
    return (
      this.#replacement(node) ?? applyEdits(this.#plain(node), this.#edits(node, node.getStart(this.#file)))
    );
  }

  #edits(parent: ts.Node, start: number): Edit[] {
    const edits: Edit[] = [];
    const visit = (node: ts.Node): void => {
      const text = this.#replacement(node);
      if (text === undefined) ts.forEachChild(node, visit);
      else edits.push([node.getStart(this.#file) - start, node.end - start, text]);
    };
    ts.forEachChild(parent, visit);
    return edits;
  }

  /** Returns the replacement for a whole node, or undefined if only its children may need rewriting. */
  #replacement(node: ts.Node): string | undefined {
    if (ts.isClassDeclaration(node)) return this.#class(node);
    const current =
      ts.isTypeAliasDeclaration(node) &&
      BY_CHOICE.has(node.name.text) &&
      this.#later.members.get(node.name.text);
    if (current)
      return `export type ${node.name.text}${this.#generics(node)} = ${current.named}${namesOf(node.typeParameters)};`;
    if (ts.isInterfaceDeclaration(node) || ts.isTypeLiteralNode(node)) {
      const isNamed = ts.isInterfaceDeclaration(node);
      const added = isNamed ? this.#added(node) : "";
      if (added === "" && !node.members.some(ts.isMethodSignature)) return undefined;
      const head = this.#file.text.slice(node.getStart(this.#file), node.members.pos);
      const whole = `${head.replace(/\{$/, `${added}{`)}${this.#members(node.members)} }`;
      return isNamed ? this.#orLater(node, whole) : whole;
    }
    if (ts.isTypeOperatorNode(node) && node.operator === ts.SyntaxKind.UniqueKeyword)
      return `"~${this.#plain((node.parent as ts.VariableDeclaration).name)}"`;
    if (ts.isLiteralTypeNode(node) && ts.isPropertySignature(node.parent)) {
      const isSentence =
        ts.isStringLiteral(node.literal) && node.literal.text.split(" ").length >= SENTENCE_WORDS;
      if (!isSentence && !DESCRIPTIVE_FIELDS.has(this.#plain(node.parent.name))) return undefined;
      return ts.isStringLiteral(node.literal) ? "string" : "number";
    }
    return this.#choices(node);
  }

  /**
   * Returns an `extends` clause that adds the members an interface has gained since the release, or "" if
   * there are none.
   */
  #added({ name, members, typeParameters = [], heritageClauses = [] }: Interface): string {
    const later = LIBRARY_IMPLEMENTED.has(name.text) ? this.#later.members.get(name.text) : undefined;
    const own = members.map((member) => member.name && this.#plain(member.name));
    const names = (later?.names ?? []).filter((one) => !own.includes(one));
    if (later === undefined || names.length === 0) return "";
    const given = namesOf(typeParameters);
    const keys = names.map((one) => JSON.stringify(one)).join(" | ");
    return `${heritageClauses.length === 0 ? "extends" : ","} Pick<${later.named}${given}, ${keys}> `;
  }

  /**
   * Rewrites a user-implemented interface as the union of its released and current versions. The library may
   * then return either version, but must still accept the released one.
   */
  #orLater(node: ts.InterfaceDeclaration, text: string): string {
    const name = node.name.text;
    const later = USER_IMPLEMENTED.has(name) ? this.#later.members.get(name) : undefined;
    if (later === undefined) return text;
    const given = namesOf(node.typeParameters);
    const own = text.replace(`interface ${name}`, `interface Released${name}`);
    return `${own}\nexport type ${name}${this.#generics(node)} = Released${name}${given} | ${later.named}${given};`;
  }

  /** Rewrites a list of a setting's choices to include the choices added since the release. */
  #choices(node: ts.Node): string | undefined {
    if (isKeyofAlias(node)) {
      const names = this.#later.choices.get(locationOf(node, this.#file))?.get(ALL_KEYS);
      return names && `${this.#plain(node)} | ${names}`;
    }
    const members = membersOf(node);
    if (members === undefined) return undefined;
    const known = members.map((member) => choiceText(member, this.#file));
    const later = [...(this.#later.choices.get(locationOf(node, this.#file)) ?? [])].filter(
      ([choice]) => !known.includes(choice),
    );
    const text = (member: ts.TypeNode): string => {
      const alone = ts.isFunctionOrConstructorTypeNode(member) || ts.isConditionalTypeNode(member);
      return alone ? `(${this.#text(member)})` : this.#text(member);
    };
    const all = [...members.map(text), ...later.map(([, named]) => named)].join(" | ");
    return ts.isTupleTypeNode(node) ? `(${all})[]` : all;
  }

  /** Formats a call signature, such as `<T>(a: A): B`. */
  #signature(node: Callable, result: string): string {
    const parameters = node.parameters.map((one) => this.#text(one)).join(", ");
    return `${this.#generics(node)}(${parameters}): ${result}`;
  }

  #generics({
    typeParameters,
  }: Callable | ts.ClassDeclaration | ts.InterfaceDeclaration | ts.TypeAliasDeclaration): string {
    return typeParameters === undefined ? "" : `<${typeParameters.map((one) => this.#text(one)).join(", ")}>`;
  }

  /**
   * Formats interface members. Each method becomes a function-valued property that holds all its overloads.
   */
  #members(members: readonly (ts.TypeElement | ts.ClassElement)[]): string {
    const methods = new Map<string, string[]>();
    const others: string[] = [];
    for (const member of members) {
      if (ts.isMethodDeclaration(member) || ts.isMethodSignature(member)) {
        const name = this.#plain(member.name) + (member.questionToken === undefined ? "" : "?");
        const result = member.type === undefined ? "void" : this.#text(member.type);
        methods.set(name, [...(methods.get(name) ?? []), this.#signature(member, result)]);
      } else if (ts.isGetAccessor(member)) {
        others.push(`readonly ${this.#plain(member.name)}: ${this.#text(member.type as ts.TypeNode)};`);
      } else if (!ts.isSetAccessor(member)) {
        others.push(this.#field(member));
      }
    }
    return [...others, ...[...methods].map(([name, forms]) => `${name}: { ${forms.join("; ")} };`)].join(
      "\n",
    );
  }

  /**
   * Formats a field as an interface member. For example, `readonly name = "x"` becomes `readonly name: "x"`.
   */
  #field(member: ts.TypeElement | ts.ClassElement): string {
    const text = this.#text(member).replace(/^(?:static |abstract |override )+/, "");
    return ts.isPropertyDeclaration(member) && member.initializer !== undefined
      ? text.replace(" = ", ": ")
      : text;
  }

  /** Rewrites a class as an interface for its instances and a constant for its constructor. */
  #class(node: ts.ClassDeclaration): string {
    const name = node.name?.text as string;
    const visible = node.members.filter(isVisible);
    const constructors = visible.filter(ts.isConstructorDeclaration);
    const own = visible.filter((member) => !ts.isConstructorDeclaration(member));
    const statics = own.filter((member) => has(member, ts.SyntaxKind.StaticKeyword));
    const members = own.filter((member) => !statics.includes(member));
    const made = name + namesOf(node.typeParameters);
    const generics = this.#generics(node);
    const base = node.heritageClauses?.find((one) => one.token === ts.SyntaxKind.ExtendsKeyword)?.types[0];
    const inherited =
      base === undefined ? "" : `...given: ConstructorParameters<typeof ${this.#plain(base.expression)}>`;
    const makes = RESULT_CLASSES.has(name)
      ? [`new ${generics}(...given: never): ${made};`]
      : constructors.length === 0
        ? [`new ${generics}(${inherited}): ${made};`]
        : constructors.map((one) => `new ${generics}${this.#signature(one, made)};`);
    const exported = has(node, ts.SyntaxKind.ExportKeyword) ? "export " : "";
    const parent = base === undefined ? "" : ` extends ${this.#text(base)}`;
    return (
      `${exported}interface ${name}${generics}${parent} {\n${this.#members(members)}\n}\n` +
      `${exported}declare const ${name}: {\n${makes.join("\n")}\n${this.#members(statics)}\n};`
    );
  }
}

type Interface = Pick<ts.InterfaceDeclaration, "name" | "members"> & {
  readonly typeParameters?: readonly ts.TypeParameterDeclaration[];
  readonly heritageClauses?: readonly ts.HeritageClause[];
};
type Callable = ts.MethodDeclaration | ts.MethodSignature | ts.ConstructorDeclaration;

/** Formats type parameters as type arguments, such as `<Settings, Message>`. */
const namesOf = (parameters: readonly ts.TypeParameterDeclaration[] = []): string =>
  parameters.length === 0 ? "" : `<${parameters.map((one) => one.name.text).join(", ")}>`;

const has = (node: ts.Node, kind: ts.SyntaxKind): boolean =>
  ts.canHaveModifiers(node) && (ts.getModifiers(node) ?? []).some((one) => one.kind === kind);

/** Returns whether a class member is public. */
const isVisible = (member: ts.ClassElement): boolean =>
  !(member.name !== undefined && ts.isPrivateIdentifier(member.name)) &&
  !has(member, ts.SyntaxKind.PrivateKeyword) &&
  !has(member, ts.SyntaxKind.ProtectedKeyword);
