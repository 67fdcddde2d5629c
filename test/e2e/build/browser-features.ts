/** Finds what a script or a style sheet needs beyond the oldest supported browsers, by MDN's compatibility data. */
import { createRequire } from 'node:module'
import { parse } from 'acorn'
import { analyze } from 'eslint-scope'
import OLDEST_BROWSERS from '../../../src/util/oldest-browsers.json' with { type: 'json' }

const { javascript, api, css } = createRequire(import.meta.url)('@mdn/browser-compat-data')
const GLOBAL_OBJECTS = ['globalThis', 'window', 'self']

const own = (object, name) => (object !== undefined && Object.hasOwn(object, name) ? object[name] : undefined)
const membersOf = (feature) => Object.entries(feature).filter(([name]) => name !== '__compat')
const isAtMost = (version, limit) => version.replace('≤', '').localeCompare(limit, 'en', { numeric: true }) <= 0
const isRemoved = ({ version_removed: removed, partial_implementation: isPartial }, oldest) =>
  removed !== undefined && (!isPartial || isAtMost(removed, oldest))

/** With `prefixed`, a vendor's prefix counts as support. esbuild adds those to a style sheet. */
function isTooNew(feature, { prefixed = false } = {}) {
  if (feature?.__compat === undefined) return false
  const hasIt = (oldest) => (support) =>
    /\d/.test(support.version_added) &&
    isAtMost(support.version_added, oldest) &&
    !(isRemoved(support, oldest) || support.flags || support.alternative_name || (support.prefix && !prefixed))
  return !Object.entries(OLDEST_BROWSERS).every(([browser, oldest]) => [feature.__compat.support[browser]].flat().some(hasIt(oldest)))
}

/** Returns the members that are too new in each of these interfaces that has them. An interface that is too new is found by its own name. */
function newMembersOf(interfaces) {
  const members = interfaces.filter((one) => !isTooNew(one)).flatMap(membersOf)
  const oldNames = new Set(members.filter(([, member]) => !isTooNew(member)).map(([name]) => name))
  return new Set(members.map(([name]) => name)).difference(oldNames)
}

const BUILT_INS = [...Object.values(javascript.builtins), ...membersOf(javascript.builtins.Intl).map(([, one]) => one)]
/** The classes of Node also exist in a browser, and so tell a method from a static member, which MDN lists alike. */
const isMethod = (name) => Object.keys(javascript.builtins).some((one) => name in Object(globalThis[one]?.prototype))
const NEW_METHODS = new Set([...newMembersOf(BUILT_INS)].filter(isMethod))
const NEW_WEB_MEMBERS = newMembersOf([...BUILT_INS, ...Object.values(api)]).difference(newMembersOf(BUILT_INS))

function* nodesOf(program) {
  const pending = [program]
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    yield node
    for (const key in node) {
      const value = node[key]
      if (Array.isArray(value)) for (const child of value) child?.type && pending.push(child)
      else if (value?.type) pending.push(value)
    }
  }
}

/**
 * Returns names such as `Temporal`, `Error.isError` and `.toHex`. The type of a value is not known here, so a member counts by its name.
 * The web has thousands of members with ordinary names, so those count only if they are called, and the script defines no such name.
 */
export function newFeaturesOfScript(code: string): string[] {
  const program = parse(code, { ecmaVersion: 'latest', ranges: true })
  const globals = new Set(analyze(program, { ecmaVersion: 2026 }).globalScope.through.map(({ identifier }) => identifier))
  const globalName = (node) => {
    if (globals.has(node)) return node.name
    const isOfGlobalObject = node.type === 'MemberExpression' && globals.has(node.object) && GLOBAL_OBJECTS.includes(node.object.name)
    return isOfGlobalObject && !node.computed ? node.property.name : undefined
  }
  const found = new Set<string>()
  const called = new Set<string>()
  const defined = new Set<string>()
  for (const node of nodesOf(program)) {
    const global = globalName(node)
    if (global !== undefined && isTooNew(own(javascript.builtins, global) ?? own(api, global) ?? own(api.Window, global))) found.add(global)
    if (node.key !== undefined) defined.add(node.key.name)
    if (node.type === 'AssignmentExpression') defined.add(node.left.property?.name)
    if (node.type === 'CallExpression' && node.callee.computed === false) called.add(node.callee.property.name)
    if (node.type !== 'MemberExpression' || node.computed || node.property.type !== 'Identifier') continue
    const owner = globalName(node.object)
    const { name } = node.property
    if (isTooNew(own(own(javascript.builtins, owner), name) ?? own(own(api, owner), `${name}_static`))) found.add(`${owner}.${name}`)
    else if (NEW_METHODS.has(name)) found.add(`.${name}`)
  }
  for (const name of called.intersection(NEW_WEB_MEMBERS).difference(defined)) found.add(`.${name}`)
  return [...found].sort()
}

/** Returns the properties, selectors and at-rules of a minified style sheet that are too new. A vendor's own names are left out. */
export function newFeaturesOfStyle(style: string): string[] {
  const tooNew = (pattern, features) =>
    [...style.matchAll(pattern)].map(([, name]) => name).filter((name) => isTooNew(own(features, name), { prefixed: true }))
  const names = [
    ...tooNew(/[{;]([a-z][a-z-]*):/g, css.properties),
    ...tooNew(/:([a-z][a-z-]*)(?=[^;{}]*\{)/g, css.selectors),
    ...tooNew(/@([a-z-]+)/g, css['at-rules']),
  ]
  return [...new Set(names)].sort()
}
