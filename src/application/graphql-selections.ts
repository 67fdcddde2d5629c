/** Tells GraphQL's selection of a field from a placeholder of the same name, such as `{id}`. */
import { parseJson } from '../util/json-path.ts'

const QUERY_MEMBER = /("query"\s*:\s*)("(?:[^"\\]|\\.)*")/g
const OPERATION = /^\s*(query|mutation|fragment)\b[^={]*[({]/
const SHORTHAND_QUERY = /^\s*\{\s*\w+\s*[({:]/

/** Rewrites each selection `{id}` as `{ id }`, which means the same to GraphQL and is no placeholder. */
export function protectSelections(body: string, names: readonly string[] = ['id']): string {
  if (OPERATION.test(body)) return protectDocument(body, names)
  return body.replace(QUERY_MEMBER, (member, name: string, literal: string) => {
    const query = String(parseJson(literal))
    return OPERATION.test(query) || SHORTHAND_QUERY.test(query) ? name + JSON.stringify(protectDocument(query, names)) : member
  })
}

/** GraphQL has values only between parentheses, and selections only outside them. */
function protectDocument(document: string, names: readonly string[]): string {
  let depth = 0
  return document.replace(/"(?:[^"\\]|\\.)*"|[()]|\{(\w+)\}/g, (token, name = '') => {
    if (token === '(') depth++
    if (token === ')') depth--
    return names.includes(name) && depth === 0 ? `{ ${name} }` : token
  })
}
