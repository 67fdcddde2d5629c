/** Tests that the failover suite of PostgreSQL judges an application's read. Each store has a file, so that they run in different slices. */
import { describeWith } from '../../../needs.ts'
import { testFailovers } from './own-reader.ts'

describeWith('postgres', 'the failover suite of postgres', () => {
  testFailovers('postgres', { '2-cut': 'fails', '4-demotion': 'fails', '5-restart': 'lazy', '8-all-down': 'fails' })
})
