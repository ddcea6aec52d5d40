name: prepare
description: Gives a runner what a complete run of the tests needs beyond the programs that .ci/install brings.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version: 26
        cache: npm
    - uses: actions/setup-python@v5
      with:
        python-version: "3.15"
    - uses: actions/setup-go@v5
      with:
        go-version: "1.27"
        cache: false
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - name: Let root use the checkout, and unprivileged users read it and make user namespaces
      shell: bash
      run: |
        micromamba --version
        sudo git config --system --add safe.directory "$PWD"
        sudo chmod o+x "$HOME"
        sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
