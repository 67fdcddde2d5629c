/**
 * Defines the `rpc` setting, which chooses how a client retries an unanswered write (the RPC semantics of Birrell and Nelson). Servers
 * deduplicate only requests that carry a serial number.
 */
import type { ResultFacts } from './machine.ts'
import type { SettingSpec, Settings } from './mode.ts'
import { parseChoiceSetting } from './setting-parsers.ts'

const RPC_SEMANTICS = ['at-most-once', 'at-least-once', 'maybe'] as const
export type RpcSemantics = (typeof RPC_SEMANTICS)[number]

/** The serial number of a write that is not deduplicated. */
export const NO_SERIAL = 0

export const rpcSetting: SettingSpec = {
  name: 'rpc',
  kind: 'choice',
  choices: RPC_SEMANTICS,
  defaultValue: RPC_SEMANTICS[0],
  live: true,
  clientOnly: true,
  help: 'how a client retries an unanswered write. at-most-once: servers ignore repeats; at-least-once: repeats are applied again; maybe: no retry',
}

/** Settings that force `rpc=at-most-once`, for internal clients and multi-step operations, which always need deduplication. */
export const AT_MOST_ONCE_SETTINGS = { [rpcSetting.name]: RPC_SEMANTICS[0] }

/** Builds the `rpc` setting for a mode that supports only the semantics `only`. `whyNot` explains why the others are unavailable. */
export function fixedRpcSetting(only: RpcSemantics, whyNot: string): SettingSpec {
  const unsupportedChoices = Object.fromEntries(RPC_SEMANTICS.filter((choice) => choice !== only).map((choice) => [choice, whyNot]))
  return { ...rpcSetting, choices: [only], defaultValue: only, live: false, unsupportedChoices }
}

export function readRpcSemantics(settings: Settings): RpcSemantics {
  return parseChoiceSetting(rpcSetting.name, settings[rpcSetting.name] ?? rpcSetting.defaultValue, RPC_SEMANTICS)
}

/**
 * Returns how many attempts of a write sent without deduplication may have been executed: those sent and not refused. Returns null if the
 * result does not record this.
 */
export function sentCopiesOf(facts: ResultFacts | undefined): number | null {
  return typeof facts?.copies === 'number' ? facts.copies : null
}

/** The reason of a client that gives up a write under `rpc=maybe`. */
export const NEVER_REPEATS = {
  code: 'never-repeats',
  rule: 'it never repeats a write that may have arrived',
  setting: 'rpc=maybe',
} as const
