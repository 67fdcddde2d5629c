/** Rare situations of a replicated controller, which the simulator counts for coverage. */
import { declareSituations } from '../../../protocol/situations.ts'

export const controllerSituations = declareSituations('council', {
  tookOver: 'a newly elected member took over from a stored decision',
  deposed: 'the deciding member lost its lead, and dropped the messages that it held back',
})
