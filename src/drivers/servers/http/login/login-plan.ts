/** What follows from the description of an application for its login: which values are used, which stay, and which answers refuse it. */
import type { AppSpec } from '../../../../application/app-spec.ts'
import type { LoginStep } from '../../../../application/login-steps.ts'
import { isCredentialName } from '../../../../secrets/credential-search.ts'
import { type HttpAnswer, redirectOf } from '../exchange.ts'
import { namesIn, namesInCommand } from '../request-values.ts'
import { meetsSuccess } from '../success.ts'

export type LoginDescription = Pick<AppSpec, 'login' | 'write' | 'read'>
type Source = LoginStep['source']

/** Laravel answers 419 to a request whose CSRF token has expired. */
const REFUSING_STATUSES: readonly number[] = [401, 403, 419]
const LOGIN_PAGE = /(?:\b(?:log|sign)[-_]?(?:in|on)(?:\.\w+)?|\/sessions?\/new|\/auth)\/?$/i

export function isRefusal(steps: readonly LoginStep[], answer: HttpAnswer): boolean {
  if (REFUSING_STATUSES.includes(answer.status) || LOGIN_PAGE.test(redirectOf(answer)?.pathname ?? '')) return true
  return steps.some(({ expired }) => expired.some((condition) => meetsSuccess(condition, answer, '')))
}

export function usedNames(description: LoginDescription): Set<string> {
  const all = [...description.login.map(({ source }) => source), ...workloadOf(description)]
  const inHeaders = all.flatMap((source) => ('headers' in source ? Object.values(source.headers).flatMap(namesIn) : []))
  return new Set([...all.flatMap(namesOutsideHeaders), ...inHeaders].filter((name) => name !== 'id'))
}

/** Returns the values that say where the writes are, such as the id of a project. With a new one, the read would lack all earlier writes. */
export function dataNames(description: LoginDescription): string[] {
  return workloadOf(description)
    .flatMap(namesOutsideHeaders)
    .filter((name) => !isCredentialName(name))
}

/** Returns the names in the paths of the write and the read. Unlike a body, a path cannot hold braces as text. */
export function pathNames(description: LoginDescription): string[] {
  return workloadOf(description).flatMap((source) => ('path' in source ? namesIn(source.path).filter((name) => name !== 'id') : []))
}

export function nameOfStep(steps: readonly LoginStep[], step: LoginStep): string {
  const { source } = step
  const what = 'command' in source ? 'the command' : `${source.method} ${source.path.split('?')[0]}`
  return steps.length === 1 ? what : `step ${steps.indexOf(step) + 1}, ${what},`
}

function workloadOf({ write, read }: LoginDescription): Source[] {
  return [write ?? [], read?.source ?? []].flat()
}

function namesOutsideHeaders(source: Source): string[] {
  return 'command' in source ? namesInCommand(source.command) : namesIn(`${source.path} ${source.body ?? ''}`)
}
