/** Names the setting of Redis mode that let a read miss a write. */
import { blame, faultAfterWrite, type MissedWrite, type Responsible } from '../../protocol/responsible-setting.ts'

export function findResponsible(missed: MissedWrite): Responsible | null {
  const { write, read, hasLeaderChanged, isLost } = missed
  const acknowledged = `${write.node} acknowledged ${write.text}`
  if (hasLeaderChanged && (isLost || (read.role === 'leader' && read.node !== write.node))) {
    const waited = Number(write.settings['wait-replicas'])
    const how = waited === 0 ? 'without waiting for a replica' : `once ${waited} of the replicas had it`
    return blame(write, 'wait-replicas', `Redis replicates asynchronously: ${acknowledged} ${how}, and the next primary did not have it.`)
  }
  const hitsWriter = (kind: string): boolean => faultAfterWrite(missed, kind)?.nodes.includes(write.node ?? '') === true
  if (write.settings.persistence === 'everysec' && hitsWriter('powercut'))
    return blame(write, 'persistence', `${acknowledged} before its next sync, and then the power was cut.`)
  if (write.settings.persistence !== 'off' || !(hitsWriter('kill') || hitsWriter('powercut'))) return null
  return blame(write, 'persistence', `${acknowledged}, kept it only in memory, and lost it in a restart.`)
}
