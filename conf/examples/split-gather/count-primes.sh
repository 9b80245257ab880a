#!/bin/sh
# One element of the array: counts the primes among its 2,500 numbers.
first=$((SURESTATE_ARRAY_INDEX * 2500 + 1))
seq "$first" $((first + 2499)) | factor | awk 'NF == 2' | wc -l > primes.txt
