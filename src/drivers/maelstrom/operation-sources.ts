/** Adapts a workload's generator to the lab's load and to the final reads of its checks. */

import { workloadOf, workloadOptionsOf } from '../../modes/maelstrom/settings.ts'
import type { Completion, Generator, WorkloadOperation } from '../../modes/maelstrom/workloads/types.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import { seededRandom } from '../../protocol/random.ts'
import type { GeneratedOperation, LoadOptions, LoadPlan, OperationSource } from '../../workload/types.ts'

/** Returns one source for each client of a load. They share one generator, and client i sends to node i mod N, as in Maelstrom. */
export function createOperationSources(plan: LoadPlan, { settings, nodes, epoch }: LoadOptions): readonly OperationSource[] {
  const options = { ...workloadOptionsOf(settings, nodes), concurrency: plan.clients.length, ...(plan.rate > 0 && { rate: plan.rate }) }
  const generator = workloadOf(settings).createGenerator(options, seededRandom(`${plan.seed}/load/${epoch}`), plan.firstValue ?? 0)
  return plan.clients.map((_, worker) => sourceOf(generator, worker, nodes[worker % nodes.length] as EndpointId))
}

function sourceOf(generator: Generator, worker: number, via: EndpointId): OperationSource {
  let current: WorkloadOperation | null = null
  return {
    next() {
      current = generator.next(worker)
      return current === null ? null : requestOf(current, via)
    },
    recordResult(_client, _request, result) {
      if (current !== null) generator.onCompletion?.(worker, current, completionOf(result))
    },
  }
}

export function requestOf({ f, key = '', value, final }: WorkloadOperation, via: EndpointId): GeneratedOperation {
  return { f, key, value: null, data: value, via, ...(final && { final }) }
}

export function completionOf({ outcome, data, code, facts }: OperationResult): Completion {
  return { type: outcome, ...(data !== undefined && { value: data }), ...(code !== undefined && { error: code }), ...(facts && { facts }) }
}
