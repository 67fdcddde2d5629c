/** Tests that the failover suite of Redis judges an application's read. Each store has a file, so that they run in different slices. */
import { describeWith } from '../../../needs.ts'
import { testFailovers } from './own-reader.ts'

describeWith('redis', 'the failover suite of redis', () => {
  testFailovers('redis', { '1-crash': 'fails', '2-cut': 'fails', '4-demotion': 'fails', '5-restart': 'lazy', '8-all-down': 'fails' })
})
