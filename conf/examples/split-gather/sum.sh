#!/bin/sh
# The final step: adds up what the elements of the array "count" have left.
cat inputs/count/*/primes.txt | awk '{ sum += $1 } END { print sum, "primes" }'
