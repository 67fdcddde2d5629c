/** Describes a choice in one sentence. */

import type { HandlerCall, Step, StepMessage } from '../../events/step-types.ts'
import { INVOKE_VERB, SYNC_CAUSE } from '../../protocol/step-phrases.ts'
import { formatCause, formatNamedMessage, formatValue } from '../../user-protocol/step-text.ts'
import { describeLastingFaults, lastingFaultsOf } from '../liveness/lasting-faults.ts'
import { describeFaultActions } from '../nemesis/fault-actions.ts'
import { typeInSchedule } from './message-log.ts'
import type { Choice } from './schedule.ts'

const KINDS: Readonly<Record<Choice['does'], Step['kind']>> = {
  ...{ deliver: 'deliver', timer: 'timer', invoke: 'invoke', sync: 'sync', restart: 'restart', recover: 'recover' },
  ...{ drop: 'network', duplicate: 'network', kill: 'crash', 'power-cut': 'crash' },
  ...{ wipe: 'fault', clock: 'fault', lie: 'fault', set: 'fault', act: 'invoke' },
  ...{ 'give-up': 'timer', 'keep-waiting': 'timer' },
}

export function kindOf({ does }: Choice): Step['kind'] {
  return KINDS[does]
}

interface Outcome {
  readonly message?: StepMessage | undefined
  readonly isDuplicate?: boolean
  readonly handlers?: readonly HandlerCall[]
}

/** Returns the handler that the choice's sentence names. Of batched inputs, the choice's own is the last. */
export function namedHandler(choice: Choice, handlers: readonly HandlerCall[]): HandlerCall | undefined {
  switch (choice.does) {
    case 'deliver':
      return handlers.findLast(({ sender, received = '' }) => sender === choice.from && typeInSchedule(received) === choice.type)
    case 'timer':
      return handlers.find(({ input, timer }) => input === 'timer' && timer === choice.name) ?? handlers[0]
    case 'invoke':
      return handlers.find(({ input }) => input === 'invoke')
    case 'act':
      return handlers.findLast(({ action }) => action === choice.name)
    case 'sync':
      return handlers.find(({ input }) => input === 'sync')
    case 'restart':
      return handlers.find(({ input }) => input === 'start')
    case 'give-up':
      return handlers.find(({ givesUp }) => givesUp)
    default:
      return undefined
  }
}

/** With the choice's outcome, the sentence also has the message's body and the timer's name. */
export function describeChoice(choice: Choice, { message, isDuplicate = false, handlers = [] }: Outcome = {}): string {
  switch (choice.does) {
    case 'deliver':
      return `${choice.to} receives ${message === undefined ? choice.type : formatNamedMessage(message)} from ${choice.from}${isDuplicate ? ', a duplicate' : ''}`
    case 'drop':
    case 'duplicate':
      return `the network ${choice.does}s ${choice.type} from ${choice.from} to ${choice.to}`
    case 'timer':
      return `${choice.node} ${namedHandler(choice, handlers)?.cause ?? 'fires its timer'}`
    case 'sync':
      return `${choice.node} ${SYNC_CAUSE}`
    case 'invoke': {
      const { f, key, value, data, via } = choice.request
      const argument = value ?? data ?? null
      const handler = namedHandler(choice, handlers)
      const words = handler === undefined ? [INVOKE_VERB, f, key, argument === null ? '' : formatValue(argument)] : [handler.cause]
      return [choice.client, ...words, via && `via ${via}`].filter(Boolean).join(' ')
    }
    case 'act':
      return `${choice.node} ${formatCause({ kind: 'action', name: choice.name, args: choice.args })}`
    case 'give-up':
      return `${choice.node} ${namedHandler(choice, handlers)?.cause ?? 'gives up its operation'}`
    case 'keep-waiting':
      return `${choice.node} waits for its answer without a timeout`
    case 'kill':
      return `${choice.node} crashes`
    case 'power-cut':
      return `${choice.node} loses power`
    case 'wipe':
      return `${choice.node} loses its disk`
    case 'restart':
      return `${choice.node} restarts`
    case 'lie':
      return choice.how === null ? `${choice.node} is honest again` : `${choice.node} lies: ${choice.how}`
    case 'clock':
    case 'set':
      return describeFaultActions([choice]).join('')
    case 'recover': {
      const lasting = lastingFaultsOf(choice)
      return `${lasting === null ? 'all faults end' : describeLastingFaults(lasting)}, and the cluster runs by itself`
    }
  }
}
