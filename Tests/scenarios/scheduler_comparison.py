"""Replays Pacemaker's scheduler inputs on both schedulers. Debian has 2.1.5, which sometimes decides differently from 3.0.2."""
import glob
import os
import subprocess


def _plan(program, path):
    text = subprocess.run([program, "-x", path, "-S"], capture_output=True, text=True, errors="replace", check=False).stdout
    return [" ".join(line.split()) for line in text.partition("Transition Summary:")[2].partition("\n\n")[0].splitlines()]


def first_different_decision(directory, own):
    """Describes the first input in the directory for which Lockstep's crm_simulate, `own`, decides differently."""
    for path in sorted(glob.glob(f"{directory}/*.inputs/pe-*.bz2"), key=os.path.getmtime):
        reference, ours = _plan("crm_simulate", path), _plan(own, path)
        if reference != ours:
            name = "/".join(path.split("/")[-2:])
            return [f"    the schedulers first differ at {name}:", *(f"           2.1.5 {line}" for line in reference if line not in ours),
                    *(f"            ours {line}" for line in ours if line not in reference)]
    return ["    both schedulers made the same decision for every input"]
