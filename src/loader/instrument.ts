/** Inserts the checks of `Guard` (endless loops, shared variables) into a user's JavaScript, without changing line numbers. */
import type { AnyNode } from 'acorn'
import { LOOP, markEndlessCode, withLabels } from './endless-syntax.ts'
import { marked } from './function-text.ts'
import { analyseScopes, guardedRangeOf, isGuarded, type Scope } from './scopes.ts'
import { lineOf, walk } from './syntax-tree.ts'

export interface Wrapping {
  readonly start: number
  readonly end: number
  readonly before: string
  readonly after: string
}

/**
 * Returns the code with the checks inserted. It then needs the variables of `userFileVariables`. All inserted names begin with `$sb_`, so
 * that they do not collide with a user's, such as `$key`.
 */
export function instrument(code: string, tree: AnyNode): string {
  const wrappings: Wrapping[] = []
  const wrap = ({ start, end }: Pick<AnyNode, 'start' | 'end'>, before: string, after: string): void =>
    void wrappings.push({ start, end, before, after })
  markEndlessCode(code, tree, wrap, { proofs: '$sb_guard.proofs', file: '$sb_file' })
  walk(tree, (node, ancestors) => {
    if (LOOP.test(node.type) && 'body' in node) {
      wrap(
        withLabels(node, ancestors),
        '{const $sb_fuel=$sb_guard.fuel;try{',
        `}catch($sb_error){throw $sb_guard.blame($sb_error,$sb_fuel,$sb_file,${lineOf(node)})}}`,
      )
      wrap(node.body as AnyNode, '{if((--$sb_guard.fuel&1023)===0)$sb_guard.check();', '}')
    }
    if (node.type === 'MemberExpression' && node.object.type === 'Identifier' && node.object.name === 'console')
      wrap(node.object, '$sb_console(', `,${lineOf(node)})`)
    const key = computedKeyOf(node, ancestors.at(-1))
    if (key !== null && !(key.type === 'Literal' && typeof key.value === 'number')) wrap(key, '$sb_key((', '))')
    // Freezing an object neither protects nor reveals its private fields, so their assignments and their class help the guard.
    const target = node.type === 'AssignmentExpression' ? node.left : node.type === 'UpdateExpression' ? node.argument : null
    if (target?.type === 'MemberExpression' && target.property.type === 'PrivateIdentifier')
      wrap(target.object, ' $sb_guard.owner((', `),"#${target.property.name}")`)
    if (node.type === 'ClassBody') {
      const fields = node.body.flatMap((one) =>
        one.type === 'PropertyDefinition' && one.key.type === 'PrivateIdentifier' ? one.key.name : [],
      )
      const values = fields.map((name) => `#${name} in $sb_o&&$sb_o.#${name}`).join()
      const start = node.start + 1
      if (fields.length > 0)
        wrap({ start, end: start }, `static{$sb_guard.isLoading&&$sb_guard.privateFields.push($sb_o=>[${values}])}`, '')
    }
  })
  // Insert a flag `$sb_earlyN` that records whether scope N was entered while the file was loading. If so, all nodes share that scope's
  // variables.
  const { scopes, assignments } = analyseScopes(tree)
  const flags = new Map<Scope, string>()
  for (const scope of scopes) {
    const range = guardedRangeOf(scope, code)
    const names = scope.parent === null ? scope.names : scope.captured
    if (range === null || names.size === 0) continue
    const flag = `$sb_early${flags.size}`
    flags.set(scope, flag)
    // In an import cycle, a hoisted function can run before the first statement of its file.
    const declaration = `${scope.parent === null ? 'var' : 'const'} ${flag}=$sb_guard.isLoading&&$sb_guard.share(${[...names].map((name) => `()=>${name}`).join()});`
    if (range.form === 'statements') wrap({ start: range.start, end: range.start }, `;${declaration}`, '')
    else if (range.form === 'statement') wrap(range, `{${declaration}`, '}')
    else wrap(range, `{${declaration}return(`, ')}')
  }
  for (const assignment of assignments) {
    const { node, name, scope } = assignment
    if (isGuarded(assignment, code)) wrap(node, ` $sb_guard.assigning(${flags.get(scope)},"${name}")(`, ')')
  }
  return applyWrappings(code, wrappings)
}

/** Returns `key` in `table[key]` and in `{ [key]: value } = table`. */
function computedKeyOf(node: AnyNode, parent: AnyNode | undefined): AnyNode | null {
  if (node.type === 'MemberExpression' && node.computed) return node.property
  return node.type === 'Property' && node.computed && parent?.type === 'ObjectPattern' ? node.key : null
}

/**
 * Inserts text before and after ranges of code, which may nest. If two ranges are equal, the one listed first is the outer one. An empty
 * range comes before any other range that starts at the same offset.
 */
export function applyWrappings(code: string, wrappings: readonly Wrapping[]): string {
  const isEmpty = ({ start, end }: Wrapping): number => Number(start === end)
  const sorted = [...wrappings].sort((a, b) => a.start - b.start || isEmpty(b) - isEmpty(a) || b.end - a.end)
  const open: Wrapping[] = []
  let result = ''
  let copied = 0
  const insert = (at: number, text: string): void => {
    result += code.slice(copied, at) + marked(text)
    copied = at
  }
  const closeUpTo = (at: number): void => {
    for (let last = open.at(-1); last !== undefined && last.end <= at; last = open.at(-1)) insert(last.end, open.pop()?.after ?? '')
  }
  for (const wrapping of sorted) {
    closeUpTo(wrapping.start)
    insert(wrapping.start, wrapping.before)
    open.push(wrapping)
  }
  closeUpTo(code.length)
  return result + code.slice(copied)
}
