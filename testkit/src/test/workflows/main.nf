process square {
    cpus 1
    memory '512 MB'
    time '10m'

    input:
    val x

    output:
    stdout

    script:
    """
    test -n "\$SLURM_JOB_ID"
    echo \$(($x * $x))
    """
}

workflow {
    Channel.of(3, 4) | square | map { it.trim() as int } | toSortedList | view { "squares: $it" }
}
