// Drives a cluster from a program. The guide is docs/guides/api.md.
import { openLab } from 'splitbrain'

const lab = await openLab({ nodes: 5, seed: 7 })
try {
  await lab.do('put city Oslo')
  await lab.do('partition leader | rest') // the old leader is alone
  const c2 = lab.client('c2')
  await c2.put('city', 'Bergen', { timeout: '5s' }) // the majority goes on
  await lab.do('heal')
  await lab.expect('healthy within 10s') // throws LabFailure if not
  const verdict = await lab.check('linearizable')
  console.log(verdict.verdict) // valid
} finally {
  await lab.close()
}
