/** Stores of one set: with `add` and `read`, or as text under a key. */
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Store } from '../generated-histories.ts'
import { faultsOf } from './keyspace.ts'
import { REGISTER_FAULTS, registerStore } from './register-store.ts'

export interface SetForm {
  readonly name: string
  readonly read: string
  readonly isKeyless?: boolean
  readonly faults: readonly string[]
  store(random: Random, fault: string | null): Store
}

/** Some are substrings of others. */
const ELEMENTS = ['a', 'b', 'ab', 'c', 'd']

export function elementsOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.map(String)
  return String(value ?? '')
    .split(/[,; ]/)
    .filter((element) => element !== '')
}

/** Returns the list with one element more, less or twice. */
function altered<T>(elements: readonly T[], all: readonly T[], random: Random): T[] {
  const chosen = random.pick([...all, ...elements, ...elements])
  return elements.includes(chosen) && random.chance(0.8) ? elements.filter((element) => element !== chosen) : [...elements, chosen]
}

export const nativeSet: SetForm = {
  name: 'add read',
  read: 'read',
  faults: ['lost add', 'lost element', 'stale read', 'invented element', 'duplicate', 'refused add applied'],
  store(random, fault) {
    const strikes = faultsOf(random, fault)
    const all = [1, 2, 3, 4, 5]
    const held = new Set<unknown>()
    const read = (): unknown[] => {
      const elements = [...held]
      if (strikes('stale read')) return elements.slice(0, -1)
      if (strikes('duplicate')) return [...elements, ...elements.slice(0, 1)]
      return strikes('invented element') ? [...new Set([...elements, random.pick(all)])] : elements
    }
    return {
      ask: () => (random.chance(0.6) ? { f: 'add', value: random.pick(all) } : { f: 'read' }),
      apply({ f, value }) {
        if (held.size > 0 && strikes('lost element')) held.delete(random.pick([...held]))
        if (f === 'read') return { value: read() }
        if (!strikes('lost add')) held.add(value)
        return strikes('refused add applied') ? { type: 'fail', error: 'no-leader' } : {}
      },
      spoil: ({ f, type, value }) => (f === 'read' && type === 'ok' ? { value: altered(value as number[], all, random) } : undefined),
    }
  },
}

/** Clients mostly change the list that they last read or wrote, so a correct register also sees lost updates by `put`. */
export function textSet(kinds: readonly ['get', ...string[]]): SetForm {
  return {
    name: [...new Set(kinds)].join(' '),
    read: 'get',
    faults: REGISTER_FAULTS,
    store(random, fault) {
      const register = registerStore({ kinds, answers: ['result', 'argument'] }, random, fault)
      const separator = random.pick([',', ',', ';', ' '])
      const views = new Map<string | undefined, unknown>()
      let latest: unknown = null
      const changed = (text: unknown): string => {
        const elements = elementsOf(text)
        const kept = elements.length > 1 && random.chance(0.4) ? elements.slice(1) : [...elements, random.pick(ELEMENTS)]
        return [...new Set(kept)].join(separator)
      }
      return {
        ask(client) {
          const f = random.pick(kinds)
          if (f === 'append') return { f, value: `${separator}${random.pick(ELEMENTS)}` }
          if (f === 'put') return { f, value: changed(random.chance(0.8) ? views.get(client) : null) }
          const old = random.chance(0.6) ? latest : (views.get(client) ?? null)
          return f === 'cas' ? { f, value: [old, changed(old)] } : { f }
        },
        apply(invoke, nowMs) {
          const answer = register.apply(invoke, nowMs)
          if (answer.type === 'fail') return answer
          const value = 'value' in answer ? answer.value : invoke.value
          latest = Array.isArray(value) ? value[1] : value
          views.set(invoke.client, latest)
          return answer
        },
        spoil({ f, type, value }): Answer | undefined {
          if (f === 'cas') return { type: type === 'ok' ? 'fail' : 'ok' }
          return f === 'get' && type === 'ok' ? { value: altered(elementsOf(value), ELEMENTS, random).join(separator) || null } : undefined
        },
      }
    },
  }
}
