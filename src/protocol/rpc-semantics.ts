/** Defines the `rpc` setting: how a client retries an unanswered write (Birrell and Nelson). Servers deduplicate only numbered requests. */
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
  help: 'what a client does with a write that gets no answer',
}

/** Settings that force `rpc=at-most-once`, for internal clients and multi-step operations, which always need deduplication. */
export const AT_MOST_ONCE_SETTINGS = { [rpcSetting.name]: RPC_SEMANTICS[0] }

/** The `rpc` setting of a mode that supports only one choice. `whyNot` explains why the others are unavailable. */
export function fixedRpcSetting(only: RpcSemantics, whyNot: string): SettingSpec {
  const unsupportedChoices = Object.fromEntries(RPC_SEMANTICS.filter((choice) => choice !== only).map((choice) => [choice, whyNot]))
  return { ...rpcSetting, choices: [only], defaultValue: only, live: false, unsupportedChoices }
}

export function readRpcSemantics(settings: Settings): RpcSemantics {
  return parseChoiceSetting(rpcSetting.name, settings[rpcSetting.name] ?? rpcSetting.defaultValue, RPC_SEMANTICS)
}

/** Returns how many copies of a non-deduplicated write were sent and not rejected, and so may have been executed; null if not recorded. */
export function sentCopiesOf(facts: ResultFacts | undefined): number | null {
  return typeof facts?.copies === 'number' ? facts.copies : null
}
