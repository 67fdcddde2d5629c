/** Suggests a value of `success` that accepts the usual answer to a write, and rejects an unusual one. */
import { parseSuccess } from '../../../protocol/answer-statements.ts'
import { membersOf, parseJson } from '../../../util/json-path.ts'
import type { HttpAnswer } from './exchange.ts'
import { meetsSuccess } from './success.ts'

/** Each candidate is tried on both answers, so this bounds the work for a large one. */
const MAX_CANDIDATES = 40
const ERROR_CONDITIONS = ['$.errors == null', '$.error == null', '$.ok != false', '$.success != false']

export function suggestSuccess(usual: HttpAnswer | undefined, odd: HttpAnswer): string {
  const good = valuesOf(parseJson(usual?.body ?? ''), '$')
  const conditions = [
    ...ERROR_CONDITIONS,
    ...good.map(([path]) => path),
    ...good.flatMap(([path, value]) => (isResultCode(value) ? [`${path} == ${JSON.stringify(value)}`] : [])),
    ...valuesOf(parseJson(odd.body), '$').flatMap(([path, value]) => (value === false ? [`${path} != false`] : [])),
  ]
  const candidates = [
    ...conditions.slice(0, MAX_CANDIDATES).map((text) => ['json', text] as const),
    ...(usual?.body.match(/\b[a-z]{2,}\b/gi) ?? []).slice(0, MAX_CANDIDATES).map((word) => ['text', word] as const),
    ['status', String(usual?.status ?? odd.status)] as const,
  ]
  const [key, value] = candidates.find(([name, text]) => {
    const success = parseSuccess({ [name]: text })
    return !meetsSuccess(success, odd, '') && (usual === undefined || meetsSuccess(success, usual, ''))
  }) ?? ['text', 'WORDS THAT ONLY A SUCCESS HAS']
  return `success: { ${key}: '${value}' }`
}

function isResultCode(value: unknown): boolean {
  return /^([a-z_ ]{1,20}|0|200)$/i.test(String(value))
}

function valuesOf(value: unknown, path: string): [string, unknown][] {
  if (typeof value !== 'object') return value === undefined ? [] : [[path, value]]
  return membersOf(value)
    .filter(([name]) => /^\w+$/.test(name))
    .flatMap(([name, member]) => valuesOf(member, Array.isArray(value) ? `${path}[${name}]` : `${path}.${name}`))
}
