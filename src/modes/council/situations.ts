/** The rare situations of a replicated monitor, controller or coordinator. */
import { declareSituations } from '../../machine/situations.ts'

export const situations = declareSituations('council', {
  tookOver: 'a newly elected member took over from a stored decision',
  deposed: 'the deciding member lost its lead, and dropped the messages that it held back',
})
