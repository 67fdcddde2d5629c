import { describeComparisons } from './comparison.ts'

describeComparisons(200, 'unit')
