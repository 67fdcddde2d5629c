/** Runs the actions of `chaos start faults=auto actions=…`, between and during the faults. */
import type { ActionRequest } from '../../../drivers/operator.ts'
import type { ActionTraits } from '../../../protocol/mode-capabilities.ts'
import { MAX_ACTION_NUMBER } from '../../../protocol/mode-chaos.ts'
import type { Random } from '../../../protocol/random.ts'
import { actLine, operatorOf } from '../../commands/action-command.ts'
import { busyKey } from '../../commands/busy-keys.ts'
import { liveProcesses } from '../../context/cluster-roles.ts'
import type { ChaosRunner } from '../chaos-runner.ts'
import { AMOUNT } from './tuning.ts'

/** Each action is a process, and more would starve the servers of a small computer. One that a fault aims at comes on top. */
const MAX_RUNNING = 3

export class ActionSchedule {
  readonly #runner: ChaosRunner
  readonly #names: readonly string[]
  /** The actions that run or wait for their turn, each with whether it may overlap. */
  readonly #running = new Map<Promise<void>, boolean>()

  constructor(runner: ChaosRunner, names: readonly string[]) {
    this.#runner = runner
    this.#names = names
  }

  /** Begins the actions in turn until chaos stops, and resolves when all have ended. */
  async play(random: Random): Promise<void> {
    const { run, stopping } = this.#runner
    const names = random.shuffle(this.#names)
    let count = 0
    while (!stopping.aborted) {
      await run.clock.delay(random.between(...AMOUNT.betweenActionsMs), stopping)
      const action = this.#running.size < MAX_RUNNING ? this.draw(random, names[count++ % names.length]) : null
      if (action !== null) this.begin(action)
    }
    await Promise.all(this.#running.keys())
  }

  /** Returns null if no member with that action runs. The second node may be down, as it may be for a real operator. */
  draw(random: Random, name = random.pick(this.#names)): ActionRequest | null {
    const { run } = this.#runner
    const { nodesWith, peersOf, absent } = operatorOf(run)
    const able = liveProcesses(run).filter((id) => nodesWith(name).includes(id) && !absent.has(id))
    if (able.length === 0) return null
    const node = random.pick(able)
    const peers = peersOf(node).filter((id) => !absent.has(id))
    return { name, node, other: peers.length === 0 ? node : random.pick(peers), number: random.between(0, MAX_ACTION_NUMBER) }
  }

  /** An action that must not overlap waits for those before it, and the later ones wait for it. */
  begin(action: ActionRequest): void {
    const overlaps = this.#traitsOf(action)?.overlaps !== false
    const awaited = [...this.#running].flatMap(([earlier, mayOverlap]) => (overlaps && mayOverlap ? [] : earlier))
    const done = awaited.length === 0 ? this.#act(action) : Promise.all(awaited).then(() => this.#act(action))
    const work: Promise<void> = done.finally(() => this.#running.delete(work))
    this.#running.set(work, overlaps)
  }

  async #act(action: ActionRequest): Promise<void> {
    const { run, stopping } = this.#runner
    if (stopping.aborted) return
    const key = this.#traitsOf(action)?.takesKey === true ? busyKey(run.history.events(), action.number) : null
    await this.#runner.act(action.name, actLine(action, key))
  }

  #traitsOf({ name }: ActionRequest): ActionTraits | undefined {
    return this.#runner.run.mode.faults?.actionTraits?.[name]
  }
}
