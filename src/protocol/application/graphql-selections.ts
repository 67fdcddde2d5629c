/** Tells GraphQL's selection of the field `id` from the placeholder `{id}`. */
import { parseJson } from './json-path.ts'

const QUERY_MEMBER = /("query"\s*:\s*)("(?:[^"\\]|\\.)*")/g
const OPERATION = /^\s*(query|mutation|fragment)\b[^={]*[({]/
const SHORTHAND_QUERY = /^\s*\{\s*\w+\s*[({:]/

/** Rewrites each selection `{id}` as `{ id }`, which means the same to GraphQL and is no placeholder. */
export function protectSelections(body: string): string {
  if (OPERATION.test(body)) return protectDocument(body)
  return body.replace(QUERY_MEMBER, (member, name: string, literal: string) => {
    const query = String(parseJson(literal))
    return OPERATION.test(query) || SHORTHAND_QUERY.test(query) ? name + JSON.stringify(protectDocument(query)) : member
  })
}

/** GraphQL has values only between parentheses, and selections only outside them. */
function protectDocument(document: string): string {
  let depth = 0
  return document.replace(/"(?:[^"\\]|\\.)*"|[()]|\{id\}/g, (token) => {
    if (token === '(') depth++
    if (token === ')') depth--
    return token === '{id}' && depth === 0 ? '{ id }' : token
  })
}
