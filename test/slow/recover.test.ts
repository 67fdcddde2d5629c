/** `recover` undoes every fault, also one whose effect comes in the same moment. */
import { expect, onTestFinished, test } from 'vitest'
import { must, openSmall, say } from '../lab/real-lab.ts'

test.each(['fail', 'full'])('a node that halts just then, since its disk is set to %s, is started again', async (fault) => {
  const lab = await openSmall({ nodes: 3 })
  onTestFinished(() => lab.close())
  for (let round = 0; round < 5; round++) {
    await must(lab, 'expect healthy within 20s', 'let one = follower', `disk $one ${fault}`, `put city ${round} timeout=10s`)
    expect(await say(lab, 'recover')).toMatch(/^ok /)
    await must(lab, 'put city Oslo timeout=10s', 'expect failed = 0', 'expect healthy within 20s')
  }
})
