package import ToolSupport

extension SimulateOptions {
    /// Parses the arguments of `crm_simulate`.
    ///
    /// - Throws: a usage error, worded as in Pacemaker.
    package init(arguments: [String]) throws(UsageFailure) {
        var options = SimulateOptions()
        let topics = ["all"] + SimulateOption.description.groups.map(\.name)
        let found = try readOptions(arguments, SimulateOption.all, helpTopics: topics) {
            option, value, form throws(UsageFailure) in try options.apply(option, value, as: form)
        }
        (options.helpTopic, options.ignored) = (found.helpTopic, found.words)
        self = options
    }

    private mutating func apply(_ option: SimulateOption, _ text: String, as form: String) throws(UsageFailure) {
        switch option.effect {
        case .flag(let set): set(&self)
        case .value(_, let set): set(&self, text)
        case .number(_, let set):
            guard let number = Int32(text) else {
                throw UsageFailure(message: "Cannot parse integer value “\(text)” for \(form)")
            }
            set(&self, Int(number))
        }
    }
}
