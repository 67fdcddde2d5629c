/** Runs the actions of `chaos start faults=auto actions=…`, between and during the faults. */
import type { ActionRequest } from '../../../../drivers/operator.ts'
import { MAX_ACTION_NUMBER } from '../../../../protocol/mode-chaos.ts'
import type { Random } from '../../../../protocol/random.ts'
import { commandParts, printCommand } from '../../../language/command-parts.ts'
import { operatorOf } from '../../action-command.ts'
import type { ChaosRunner } from '../chaos-runner.ts'
import { liveProcesses } from './cluster-roles.ts'
import { AMOUNT } from './tuning.ts'

/** Each action is a process, and more would starve the servers of a small computer. One that a fault aims at comes on top. */
const MAX_RUNNING = 3

export class ActionSchedule {
  readonly #runner: ChaosRunner
  readonly #names: readonly string[]
  readonly #running = new Set<Promise<unknown>>()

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
    await Promise.all(this.#running)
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

  begin({ name, node, other, number }: ActionRequest): void {
    if (this.#runner.stopping.aborted) return
    const command = commandParts('act', { sides: [[node]], words: [name], options: { other, number: String(number) } })
    const work: Promise<unknown> = this.#runner.act(name, printCommand(command)).finally(() => this.#running.delete(work))
    this.#running.add(work)
  }
}
