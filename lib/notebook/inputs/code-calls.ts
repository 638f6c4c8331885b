/**
 * Finds the calls that a user's code makes to Protolab, Node, and other packages, with the strings that it passes.
 *
 * The code is parsed and followed, but never run. Both sides of a condition are followed, unless it is a constant. A function
 * counts if the code calls it or passes it on.
 */
import { dirname } from "node:path";
import type ts from "typescript";
import { loadCompiler } from "../../runs/code/compiler.ts";
import {
  ANCHOR,
  BUILT_INS,
  Closure,
  Collection,
  combined,
  copyMembers,
  elementsOf,
  entriesOf,
  Foreign,
  leavesOf,
  onlyValue,
  type Scope,
  stringMethod,
  type Text,
  textOf,
  UNKNOWN,
  union,
  type Value,
  type Values,
} from "./code-values.ts";
import { afterBreaks, type Exit, eitherOf, exitOf, STAYS } from "./exits.ts";
import type { UserModule } from "./imports.ts";
import { listMethod } from "./list-methods.ts";

/** A call of a function that is not the user's. */
export interface Call {
  /** The package or Node module, without `node:`. It is empty if unknown. */
  readonly module: string;
  readonly name: string;
  readonly args: readonly (readonly Text[])[];
  /** The module or cell that was running. */
  readonly during: UserModule;
  /** The file that has the call. */
  readonly file: string;
  /** Whether a condition that is not a constant decides if the call happens. */
  readonly isConditional: boolean;
  /** The call as it is written. */
  readonly code: string;
}

/** The most times that the body of one function or loop is followed. */
const MAX_VISITS = 2000;
/** Globals whose members are known by the global's name. */
const NAMESPACES = ["Array", "Buffer", "JSON", "Math", "Object", "Promise", "console", "process"];
/** The scope's entries for the value of `this`, and for what a function returns. No variable can have these names. */
const THIS = "this";
const RETURNED = "return";

const scopeWith = (scope: Scope | undefined, name: string): Scope | undefined =>
  scope === undefined || scope.names.has(name) ? scope : scopeWith(scope.outer, name);
const inside = (outer: Scope): Scope => ({ names: new Map(), outer });

/** Whether an expression is one known string. A number may be a counter, whose later values are not followed. */
const isWord = (values: Values): boolean => typeof onlyValue(values) === "string";

function memberOf(values: Values, keys: Values): Values {
  const one = (value: Value, key: string): Values => {
    if (value instanceof Foreign) return [new Foreign(value.module, key)];
    if (typeof value === "string" && ["href", "pathname"].includes(key)) return [value];
    if (!(value instanceof Collection)) return [new Foreign("", key)];
    if (key.includes(UNKNOWN)) return value.all();
    return value.members.get(key) ?? value.members.get(UNKNOWN) ?? [new Foreign("", key)];
  };
  return union(...values.flatMap((value) => keys.map((key) => one(value, textOf(key)))));
}

export class CallFinder {
  readonly calls: Call[] = [];
  /** The strings that the code evaluates, whether or not they reach a call. */
  readonly literals = new Set<string>();
  readonly #forgetsUndecided: boolean;
  readonly #ts = loadCompiler();
  /** The names that some statement assigns to. */
  readonly #assigned = new Set<string>();
  /** The number of undecided conditions around the code that is being followed. */
  #conditions = 0;
  readonly #modules: ReadonlyMap<string, UserModule>;
  readonly #exports = new Map<string, Collection>();
  readonly #sources = new Map<ts.SourceFile, UserModule>();
  readonly #visits = new Map<ts.Node, number>();
  /** The functions and loops that are being followed. */
  readonly #open = new Set<ts.Node>();
  #during: UserModule | undefined;

  /**
   * @param modules the user's modules, by path
   * @param options with `forgetsUndecided`, a value is unknown if a condition that is not a constant selects or changes it
   */
  constructor(modules: ReadonlyMap<string, UserModule>, { forgetsUndecided = false } = {}) {
    this.#forgetsUndecided = forgetsUndecided;
    this.#modules = modules;
  }

  /**
   * Follows a script, or the cells of a notebook, which share their variables. Protolab receives what they export.
   *
   * @returns whether they export anything
   */
  follow(parts: readonly UserModule[]): boolean {
    const scope = { names: new Map() };
    let hasExports = false;
    for (const part of parts) {
      this.#during = part;
      const exports = this.#run(part, scope);
      hasExports ||= exports.members.size > 0;
      // A study file exports its question, and other names may be for other scripts.
      const objects = (exports.members.get("default") ?? exports.all()).filter(
        (value) => typeof value === "object",
      );
      this.#callOut(new Foreign("protolab"), [objects], part.file, "export");
    }
    return hasExports;
  }

  #run(module: UserModule, scope: Scope): Collection {
    const exports = new Collection();
    this.#exports.set(module.file, exports);
    const source = this.#ts.createSourceFile("code.ts", module.code, this.#ts.ScriptTarget.Latest, true);
    this.#sources.set(source, module);
    this.#noteAssignments(source);
    const commonJs = new Collection();
    commonJs.add("exports", [exports]);
    const own = { module: commonJs, exports, __filename: ANCHOR + module.file };
    for (const [name, value] of Object.entries({ ...own, __dirname: dirname(own.__filename) }))
      if (!scope.names.has(name)) scope.names.set(name, [value]);
    this.#block(source.statements, scope);
    for (const statement of source.statements) this.#export(statement, scope, exports);
    const assigned = commonJs.all().filter((value) => value !== exports);
    for (const [name, values] of entriesOf(assigned)) exports.add(name, values);
    if (assigned.length > 0) exports.add("default", assigned);
    return exports;
  }

  #noteAssignments(node: ts.Node): void {
    const is = this.#ts;
    if (is.isBinaryExpression(node) && this.#isAssignment(node)) this.#assigned.add(node.left.getText());
    node.forEachChild((child) => this.#noteAssignments(child));
  }

  #isAssignment({ operatorToken: { kind } }: ts.BinaryExpression): boolean {
    return kind >= this.#ts.SyntaxKind.FirstAssignment && kind <= this.#ts.SyntaxKind.LastAssignment;
  }

  #moduleOf(node: ts.Node): UserModule {
    return this.#sources.get(node.getSourceFile()) as UserModule;
  }

  #import(specifiers: Values, from: ts.Node): Values {
    return specifiers.map(textOf).map((specifier) => {
      const path = this.#moduleOf(from).imports.get(specifier) ?? specifier;
      const module = this.#modules.get(path);
      if (module === undefined)
        return new Foreign(path.replace(/^node:/, "").replace(/^path\/posix$/, "path"));
      return this.#exports.get(path) ?? this.#run(module, { names: new Map() });
    });
  }

  #export(node: ts.Statement, scope: Scope, exports: Collection): void {
    const is = this.#ts;
    if (is.isExportAssignment(node)) exports.add("default", this.#value(node.expression, scope));
    else if (is.isExportDeclaration(node)) {
      const { moduleSpecifier: specifier, exportClause: clause } = node;
      const from = specifier && this.#import(this.#value(specifier, scope), node);
      if (clause === undefined) for (const entry of entriesOf(from ?? [])) exports.add(...entry);
      else if (is.isNamespaceExport(clause)) exports.add(clause.name.text, from ?? []);
      else
        for (const { name, propertyName = name } of clause.elements)
          exports.add(
            name.text,
            from ? memberOf(from, [propertyName.text]) : this.#value(propertyName, scope),
          );
    } else {
      const declared = is.isVariableStatement(node) ? node.declarationList.declarations : [node];
      for (const one of declared as readonly ts.NamedDeclaration[]) {
        const flags = is.getCombinedModifierFlags(one);
        if (!(flags & is.ModifierFlags.Export)) continue;
        const name = flags & is.ModifierFlags.Default ? "default" : (one.name?.getText() ?? UNKNOWN);
        exports.add(name, one.name ? this.#value(one.name, scope) : this.#value(one, scope));
      }
    }
  }

  #block(statements: readonly ts.Statement[], scope: Scope): Exit {
    const isHoisted = (node: ts.Node): boolean =>
      this.#ts.isFunctionDeclaration(node) || this.#ts.isImportDeclaration(node);
    for (const statement of statements.filter(isHoisted)) this.#statement(statement, scope);
    const outer = this.#conditions;
    let exit: Exit = STAYS;
    for (const statement of statements.filter((one) => !isHoisted(one))) {
      const own = this.#statement(statement, scope);
      exit = { ways: [...exit.ways, ...own.ways], isCertain: own.isCertain };
      if (own.isCertain) break;
      if (own.ways.length > 0) this.#conditions = outer + 1;
    }
    this.#conditions = outer;
    return exit;
  }

  #statement(node: ts.Node, scope: Scope): Exit {
    const is = this.#ts;
    const follow = (inner: ts.Node | undefined): Exit =>
      inner === undefined ? STAYS : this.#statement(inner, scope);
    if (is.isBlock(node)) return this.#block(node.statements, inside(scope));
    if (is.isIfStatement(node))
      return eitherOf(
        this.#branches(node.expression, [node.thenStatement, node.elseStatement], follow, scope),
      );
    if (is.isSwitchStatement(node)) return this.#switch(node, inside(scope));
    if (is.isTryStatement(node)) {
      const exits = [follow(node.tryBlock), this.#undecided(() => follow(node.catchClause?.block))];
      follow(node.finallyBlock);
      return eitherOf(exits);
    }
    this.#simpleStatement(node, scope);
    return exitOf(is, node);
  }

  /** Follows the clauses that a `switch` may select. */
  #switch({ expression, caseBlock: { clauses } }: ts.SwitchStatement, scope: Scope): Exit {
    const value = this.#value(expression, scope);
    const cases = clauses.map((one) =>
      this.#ts.isCaseClause(one) ? this.#value(one.expression, scope) : undefined,
    );
    const from = (start: number): Exit =>
      start < 0
        ? STAYS
        : afterBreaks(
            this.#block(
              clauses.slice(start).flatMap(({ statements }) => [...statements]),
              scope,
            ),
          );
    if (![value, ...cases].every((one) => one === undefined || isWord(one)))
      return eitherOf([STAYS, ...this.#undecided(() => clauses.map((_, start) => from(start)))]);
    const match = cases.findIndex((one) => one?.[0] === value[0]);
    return from(match < 0 ? cases.indexOf(undefined) : match);
  }

  #simpleStatement(node: ts.Node, scope: Scope): void {
    const is = this.#ts;
    if (is.isImportDeclaration(node)) {
      const from = this.#import(this.#value(node.moduleSpecifier, scope), node);
      const { name, namedBindings: named } = node.importClause ?? {};
      if (name !== undefined) scope.names.set(name.text, memberOf(from, ["default"]));
      if (named !== undefined && is.isNamespaceImport(named)) scope.names.set(named.name.text, from);
      else
        for (const { name, propertyName = name } of named?.elements ?? [])
          scope.names.set(name.text, memberOf(from, [propertyName.text]));
    } else if (is.isVariableDeclaration(node)) {
      const values = node.initializer ? this.#value(node.initializer, scope) : [];
      const isVariable = !(is.getCombinedNodeFlags(node) & is.NodeFlags.Const);
      // A slider may change any value. An assignment may flip a flag before a loop's next round.
      const mayChange = (value: Value): boolean =>
        this.#during?.hasSliders
          ? typeof value !== "object"
          : typeof value === "boolean" && this.#assigned.has(node.name.getText());
      this.#bind(node.name, isVariable && values.some(mayChange) ? union(values, [UNKNOWN]) : values, scope);
    } else if (is.isFunctionDeclaration(node) || is.isClassDeclaration(node) || is.isEnumDeclaration(node))
      scope.names.set(node.name?.text ?? UNKNOWN, this.#value(node, scope));
    else if (is.isForOfStatement(node) || is.isForInStatement(node)) this.#loop(node, scope);
    else if (is.isForStatement(node)) {
      const own = inside(scope);
      for (const part of [node.initializer, node.incrementor, node.condition, node.statement])
        if (part !== undefined) this.#statement(part, own);
    } else if (is.isReturnStatement(node) && node.expression !== undefined)
      this.#assign(RETURNED, this.#value(node.expression, scope), scope);
    else if (is.isExpression(node)) this.#value(node, scope);
    else if (!is.isExportAssignment(node)) node.forEachChild((child) => void this.#statement(child, scope));
  }

  /** Follows the branches that a condition may select. */
  #branches<Branch, Result>(
    condition: ts.Node,
    [yes, no]: readonly [Branch, Branch],
    follow: (branch: Branch) => Result,
    scope: Scope,
  ): Result[] {
    const only = onlyValue(this.#value(condition, scope));
    return typeof only === "boolean"
      ? [follow(only ? yes : no)]
      : this.#undecided(() => [follow(yes), follow(no)]);
  }

  /** Follows code that may not run. */
  #undecided<Result>(follow: () => Result): Result {
    this.#conditions++;
    const result = follow();
    this.#conditions--;
    return result;
  }

  /** Returns some values, without the texts that an undecided condition selects if those are to be forgotten. */
  #selected(values: Values): Values {
    if (!this.#forgets) return values;
    return union(
      values.map((value) => (value instanceof Closure || value instanceof Foreign ? value : UNKNOWN)),
    );
  }

  get #forgets(): boolean {
    return this.#forgetsUndecided && this.#conditions > 0;
  }

  #loop(node: ts.ForInOrOfStatement, scope: Scope): void {
    const list = this.#value(node.expression, scope);
    const items = this.#ts.isForInStatement(node) ? entriesOf(list).map(([key]) => key) : elementsOf(list);
    for (const item of items.length > 0 ? items : [UNKNOWN]) {
      const own = inside(scope);
      if (this.#ts.isVariableDeclarationList(node.initializer))
        this.#bind(node.initializer.declarations[0].name, [item], own);
      this.#visit(node, () => this.#statement(node.statement, own));
    }
  }

  /** Follows the body of a function or a loop, unless that would recurse or has happened too often. */
  #visit(node: ts.Node, follow: () => void): void {
    const visits = this.#visits.get(node) ?? 0;
    if (this.#open.has(node) || visits >= MAX_VISITS) return;
    this.#visits.set(node, visits + 1);
    this.#open.add(node);
    follow();
    this.#open.delete(node);
  }

  #bind(name: ts.BindingName, values: Values, scope: Scope): void {
    const is = this.#ts;
    if (is.isIdentifier(name)) return void scope.names.set(name.text, values);
    const rest = new Collection();
    for (const entry of entriesOf(values)) rest.add(...entry);
    for (const [i, element] of name.elements.entries()) {
      if (is.isOmittedExpression(element)) continue;
      const { propertyName = element.name, dotDotDotToken, initializer } = element;
      const key = is.isArrayBindingPattern(name) ? [i] : this.#key(propertyName, scope);
      const isPlain = values.every((value) => value instanceof Collection);
      const others = is.isArrayBindingPattern(name) ? Collection.of(rest.all()) : rest;
      const given = dotDotDotToken ? (isPlain ? [others] : values) : memberOf(values, key);
      if (!dotDotDotToken && key.length === 1) rest.members.delete(textOf(key[0]));
      this.#bind(element.name, this.#orDefault(given, initializer, scope), scope);
    }
  }

  /** Adds a default to some values, unless they are known. */
  #orDefault(given: Values, fallback: ts.Node | undefined, scope: Scope): Values {
    const isKnown = given.length > 0 && !given.some((value) => value instanceof Foreign || value === UNKNOWN);
    if (fallback === undefined || isKnown) return given;
    const follow = (): Values => this.#value(fallback, scope);
    // A default path is the one that a run without arguments reads. A call may never be made.
    return union(given, given.length > 0 ? this.#undecided(follow) : follow());
  }

  /** @param isCertain whether the assignment always happens, so that it replaces the earlier values */
  #assign(name: string, values: Values, scope: Scope, isCertain = false): void {
    const { names } = scopeWith(scope, name) ?? scope;
    names.set(name, isCertain ? values : this.#selected(union(names.get(name) ?? [], values)));
  }

  #key(node: ts.Node, scope: Scope): Values {
    if (this.#ts.isComputedPropertyName(node)) return this.#value(node.expression, scope);
    return [(node as ts.Identifier).text ?? UNKNOWN];
  }

  /** Returns the object and the keys of a property access. */
  #access(node: ts.Node, scope: Scope): readonly [owners: Values, keys: Values] | undefined {
    const is = this.#ts;
    if (is.isPropertyAccessExpression(node)) return [this.#value(node.expression, scope), [node.name.text]];
    if (!is.isElementAccessExpression(node)) return undefined;
    return [this.#value(node.expression, scope), this.#value(node.argumentExpression, scope)];
  }

  #value(node: ts.Node, scope: Scope): Values {
    const is = this.#ts;
    const of = (inner: ts.Node): Values => this.#value(inner, scope);
    if (is.isStringLiteralLike(node)) {
      this.literals.add(node.text);
      return [node.text];
    }
    if (is.isNumericLiteral(node)) return [Number(node.text)];
    if (node.kind === is.SyntaxKind.TrueKeyword) return [true];
    if (node.kind === is.SyntaxKind.FalseKeyword) return [false];
    if (is.isIdentifier(node) || node.kind === is.SyntaxKind.ThisKeyword) {
      const name = node.getText();
      const global = NAMESPACES.includes(name) ? new Foreign(name) : new Foreign("", name);
      return scopeWith(scope, name)?.names.get(name) ?? [global];
    }
    if (is.isTemplateExpression(node)) {
      const spans = node.templateSpans.flatMap(({ expression, literal }) => [of(expression), [literal.text]]);
      return combined([[node.head.text], ...spans], (...texts) => texts.join(""));
    }
    if (is.isMetaProperty(node)) {
      const meta = new Collection();
      const file = ANCHOR + this.#moduleOf(node).file;
      for (const [key, path] of Object.entries({ url: file, filename: file, dirname: dirname(file) }))
        meta.add(key, [path]);
      return [meta];
    }
    const access = this.#access(node, scope);
    if (access !== undefined) return memberOf(...access);
    if (is.isCallExpression(node) || is.isNewExpression(node)) return this.#call(node, scope);
    if (is.isBinaryExpression(node)) return this.#binary(node, scope);
    if (is.isConditionalExpression(node)) {
      const follow = (branch: ts.Node): Values => this.#selected(of(branch));
      return union(...this.#branches(node.condition, [node.whenTrue, node.whenFalse], follow, scope));
    }
    if (is.isPrefixUnaryExpression(node) || is.isPostfixUnaryExpression(node)) {
      if (node.operator === is.SyntaxKind.ExclamationToken)
        return of(node.operand).map((value) => (typeof value === "boolean" ? !value : UNKNOWN));
      if ([is.SyntaxKind.PlusPlusToken, is.SyntaxKind.MinusMinusToken].includes(node.operator))
        this.#store(node.operand, [UNKNOWN], scope);
    }
    if (is.isFunctionLike(node)) return [new Closure(node as ts.FunctionLikeDeclaration, scope)];
    if (is.isArrayLiteralExpression(node)) {
      const list = new Collection();
      for (const values of this.#spread(node.elements, scope)) list.push(values);
      list.isOrdered = !node.elements.some(is.isSpreadElement);
      return [list];
    }
    if (is.isObjectLiteralExpression(node)) return [this.#object(node.properties, scope)];
    if (is.isClassLike(node) || is.isEnumDeclaration(node)) return [this.#object(node.members, scope)];
    if (
      is.isParenthesizedExpression(node) ||
      is.isAwaitExpression(node) ||
      is.isAsExpression(node) ||
      is.isSatisfiesExpression(node) ||
      is.isNonNullExpression(node)
    )
      return of(node.expression);
    node.forEachChild((child) => void this.#statement(child, scope));
    return [UNKNOWN];
  }

  /** Returns the values of each element or argument. */
  #spread(nodes: readonly ts.Expression[], scope: Scope): Values[] {
    return nodes.flatMap((node) =>
      this.#ts.isSpreadElement(node)
        ? entriesOf(this.#value(node.expression, scope)).map(([, values]) => values)
        : [this.#value(node, scope)],
    );
  }

  /** A class and its instances are one object. */
  #object(members: readonly ts.NamedDeclaration[], scope: Scope): Collection {
    const is = this.#ts;
    const object = new Collection();
    const own: Scope = { names: new Map([[THIS, [object]]]), outer: scope };
    for (const member of members) {
      if (is.isSpreadAssignment(member)) {
        copyMembers(object, this.#value(member.expression, scope));
        continue;
      }
      const { initializer = member.name } = member as ts.PropertyAssignment;
      const values = is.isFunctionLike(member)
        ? this.#value(member, own)
        : this.#value(initializer ?? member, scope);
      for (const key of member.name ? this.#key(member.name, scope) : ["constructor"])
        object.members.set(textOf(key), values);
    }
    return object;
  }

  #binary(node: ts.BinaryExpression, scope: Scope): Values {
    const operator = node.operatorToken.getText();
    const left = this.#value(node.left, scope);
    if (operator === "??" || operator === "||")
      return this.#orDefault(
        left.map((v) => v || UNKNOWN),
        node.right,
        scope,
      );
    if (operator === "&&" && left.length > 0 && left.every((value) => value === false)) return left;
    const follow = (): Values => this.#value(node.right, scope);
    const right =
      operator === "&&" && onlyValue(left) !== true
        ? this.#undecided(() => this.#selected(follow()))
        : follow();
    const isText = [...left, ...right].some((value) => typeof value === "string");
    let values: Values = [UNKNOWN];
    if (["=", "??=", "||=", ","].includes(operator)) values = right;
    else if (operator === "&&") values = union([false], right);
    else if (["===", "!=="].includes(operator) && [left, right].every(isWord))
      values = [(left[0] === right[0]) === (operator === "===")];
    else if (["+", "+="].includes(operator) && isText) values = combined([left, right], (a, b) => a + b);
    if (this.#isAssignment(node))
      this.#store(node.left, values, scope, operator === "=" && this.#ts.isSourceFile(node.parent.parent));
    return values;
  }

  #store(target: ts.Node, values: Values, scope: Scope, isCertain = false): void {
    if (this.#ts.isIdentifier(target)) this.#assign(target.text, values, scope, isCertain);
    const [owners, keys] = this.#access(target, scope) ?? [[], []];
    for (const owner of owners)
      if (!(owner instanceof Collection)) continue;
      else if (isCertain && owners.length === 1 && onlyValue(keys) !== undefined)
        owner.members.set(textOf(keys[0]), values);
      else if (this.#forgets) for (const key of keys) owner.members.set(textOf(key), [UNKNOWN]);
      else for (const key of keys) owner.add(textOf(key), values);
  }

  #call(node: ts.CallExpression | ts.NewExpression, scope: Scope): Values {
    const access = this.#access(node.expression, scope);
    const called = access ? [] : this.#value(node.expression, scope);
    const args = this.#spread(node.arguments ?? [], scope);
    if (node.expression.kind === this.#ts.SyntaxKind.ImportKeyword) return this.#import(args[0] ?? [], node);
    const apply = (value: Value): Values => {
      if (value instanceof Closure) return this.#apply(value, args);
      if (value instanceof Collection) {
        for (const one of value.members.get("constructor") ?? []) apply(one);
        return [value];
      }
      const foreign = value instanceof Foreign ? value : new Foreign("");
      if (foreign.name === "require") return this.#import(args[0] ?? [], node);
      const known = BUILT_INS[`${foreign.module}.${foreign.name}`];
      return known?.(args) ?? this.#callOut(foreign, args, this.#moduleOf(node).file, node.getText());
    };
    const [owners, keys] = access ?? [[], []];
    const methods = owners.flatMap((owner) =>
      keys
        .map(textOf)
        .map((key) => this.#method(owner, key, args) ?? union(...memberOf([owner], [key]).map(apply))),
    );
    return union(...methods, ...called.map(apply));
  }

  /** Returns the result of a built-in method of a list or a string, or undefined for any other method. */
  #method(owner: Value, name: string, args: readonly Values[]): Values | undefined {
    if (typeof owner === "string") return stringMethod(owner, name, args);
    if (!(owner instanceof Collection)) return undefined;
    return listMethod(
      owner,
      name,
      args.map((values) => this.#selected(values)),
      {
        own: (callback, element) => this.#apply(callback, [[element], [UNKNOWN]]),
        foreign: (callback, elements) =>
          this.#callOut(callback, [elements], this.#during?.file ?? "", `${name}(${callback.name})`),
      },
    );
  }

  #apply({ node, scope }: Closure, args: readonly Values[]): Values {
    const own: Scope = { names: new Map([[RETURNED, []]]), outer: scope };
    this.#visit(node, () => {
      for (const [i, { name, initializer, dotDotDotToken }] of node.parameters.entries()) {
        const given = dotDotDotToken ? [Collection.of(args.slice(i).flat())] : (args[i] ?? []);
        this.#bind(name, this.#orDefault(given, initializer, own), own);
      }
      if (node.body === undefined) return;
      if (this.#ts.isBlock(node.body)) this.#block(node.body.statements, own);
      else this.#assign(RETURNED, this.#value(node.body, own), own);
    });
    const returned = own.names.get(RETURNED) ?? [];
    return returned.length > 0 ? returned : [UNKNOWN];
  }

  /** Records a call. The other side may call the functions that it receives, and use their results. */
  #callOut({ module, name }: Foreign, given: readonly Values[], file: string, code: string): Values {
    // Only Protolab returns objects whose methods matter.
    const result = new Foreign(module === "protolab" ? module : "");
    const textsOf = (values: Values, isReturned = false): Text[] =>
      [...leavesOf(values)].flatMap((leaf) => {
        if (!(leaf instanceof Closure)) return [leaf];
        if (isReturned) return [];
        const args = leaf.node.parameters.map(() => [result]);
        return textsOf(this.#apply(leaf, args), true).filter(({ keys }) => keys.length > 0);
      });
    const args = given.map((values) => textsOf(values));
    this.calls.push({
      module,
      name,
      args,
      during: this.#during as UserModule,
      file,
      code,
      isConditional: this.#conditions > 0,
    });
    return [result];
  }
}
